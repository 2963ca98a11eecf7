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
  const hasPlaintextPort = values.has('clientPort') || plaintextPortSource === 'explicit';
  if (!hasPlaintextPort && !isPlaintextPortDisabled && plaintextPortSource === 'default') return;
  const source = `${securePort.origin.label}, ${hasPlaintextPort ? 'with' : 'without'} a plaintext client port`;
  if (!isVariableSet('ZK_CLIENT_TLS', variables))
    values.set('ZK_CLIENT_TLS', createTranslatedValue(hasPlaintextPort ? 'both' : 'tls', source));
  // The clients keep their port, so the probes get another.
  if (!hasPlaintextPort && securePort.text === '2181' && !isVariableSet('ZK_CLIENT_PORT', variables))
    values.set('clientPort', createTranslatedValue('2182', source));
}
