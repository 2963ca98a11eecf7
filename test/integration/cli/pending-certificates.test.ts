import { expect, it } from 'vitest';
import { checkPendingCertificates } from '../../../src/cli/pending-certificates.ts';
import { convertTlsDirectory } from '../../../src/config/io/tls-directory.ts';
import { type ResolvedConfig, resolveConfig } from '../../../src/config/resolve.ts';
import { formatFindingLine } from '../../../src/findings/finding.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';
import { createTempDirectory } from '../../support/run-program.ts';

const FIRST_STEP = { ZK_QUORUM_TLS: 'accept', ZK_CLIENT_TLS: 'both' };
const CLIENTS = /the clients .*#from-plain-text-to-tls/;
const MEMBERS = /the members .*#from-plain-text-to-tls/;

it.each<[string, object, string, string, RegExp[]]>([
  ['a first installation', {}, 'client,quorum', 'ENOTFOUND', []],
  ['mandatory TLS while DNS fails', {}, 'client,quorum', 'EAI_AGAIN', [CLIENTS, MEMBERS]],
  ['the first step in a running ensemble', FIRST_STEP, 'client,quorum', '', []],
  ['mandatory TLS in a running ensemble', {}, 'client,quorum', '', [CLIENTS, MEMBERS]],
  ['closing the plaintext port too early', { ZK_QUORUM_TLS: 'accept' }, 'client,quorum', '', [CLIENTS]],
  ['a Secret that cert-manager does not issue', FIRST_STEP, 'client', '', [/contains neither/]],
])('the upgrade check judges missing certificates for %s', async (_, modes, sides, dnsError, errors) => {
  const directories = { ZK_CLIENT_TLS_DIR: createTempDirectory(), ZK_QUORUM_TLS_DIR: createTempDirectory() };
  const variables = { ZK_REPLICAS: '3', ...directories, ...modes };
  const machine = createFakeMachine({ release: '3.9.6', variables, jars: ['netty-codec.jar'], stores: {} });
  const { unvalidatedConfig, findingStore } = await resolveConfig(
    { ...machine, convertTlsDirectory: async (directory) => convertTlsDirectory(directory) },
    { versionAssumption: { kind: 'nothing' } },
  );
  await checkPendingCertificates(unvalidatedConfig as ResolvedConfig, findingStore, sides, () =>
    dnsError
      ? Promise.reject(Object.assign(new Error(), { code: dnsError }))
      : Promise.resolve(['192.0.2.1']),
  );
  expect(findingStore.findings.filter(({ severity }) => severity === 'error').map(formatFindingLine)).toEqual(
    errors.map((pattern) => expect.stringMatching(pattern)),
  );
});
