import { isVariableSet } from './detect.ts';
import { createTranslatedValue, type TranslatedValues, type TranslationInput } from './image-profile.ts';

/**
 * Derives ZK_CLIENT_TLS from the client ports in a configuration that was written for another ZooKeeper image.
 *
 * With only a TLS port configured, ZooKeeper would open no plaintext port (QuorumPeerConfig), but the probes need one.
 * In that case ZK_CLIENT_TLS becomes `tls`, which opens a plaintext port on loopback only.
 *
 * `plaintextPortSource` is `explicit` if a `server.N` line specifies a plaintext port. It is `default` if the other
 * image opens a plaintext port by default.
 */
export function setClientTlsMode(
  values: TranslatedValues,
  plaintextPortSource: 'explicit' | 'default' | undefined,
  variables: TranslationInput['variables'],
): void {
  const securePort = values.get('secureClientPort');
  if (securePort === undefined) return;
  // Before ZooKeeper 3.9, `clientPort=0` disables the plaintext client port.
  const isPlaintextPortDisabled = values.get('clientPort')?.text === '0';
  if (isPlaintextPortDisabled) values.delete('clientPort');
  if (isVariableSet('ZK_CLIENT_TLS', variables)) return;
  if (values.has('clientPort') || plaintextPortSource === 'explicit')
    values.set(
      'ZK_CLIENT_TLS',
      createTranslatedValue('both', `${securePort.origin.label}, with a plaintext client port`),
    );
  else if (isPlaintextPortDisabled || plaintextPortSource === undefined)
    values.set(
      'ZK_CLIENT_TLS',
      createTranslatedValue('tls', `${securePort.origin.label}, without a plaintext client port`),
    );
}
