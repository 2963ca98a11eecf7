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

it.each<[string, object, string, boolean, RegExp[]]>([
  ['a first installation', {}, 'client,quorum', false, []],
  ['the first step in a running ensemble', FIRST_STEP, 'client,quorum', true, []],
  ['mandatory TLS in a running ensemble', {}, 'client,quorum', true, [CLIENTS, MEMBERS]],
  ['closing the plaintext port too early', { ZK_QUORUM_TLS: 'accept' }, 'client,quorum', true, [CLIENTS]],
  ['a Secret that cert-manager does not issue', FIRST_STEP, 'client', true, [/contains neither/]],
])('the upgrade check judges missing certificates for %s', async (_, modes, sides, isRunning, errors) => {
  const directories = { ZK_CLIENT_TLS_DIR: createTempDirectory(), ZK_QUORUM_TLS_DIR: createTempDirectory() };
  const variables = { ZK_REPLICAS: '3', ...directories, ...modes };
  const machine = createFakeMachine({ release: '3.9.6', variables, jars: ['netty-codec.jar'], stores: {} });
  const { unvalidatedConfig, findingStore } = await resolveConfig(
    { ...machine, convertTlsDirectory: async (directory) => convertTlsDirectory(directory) },
    { versionAssumption: { kind: 'nothing' } },
  );
  await checkPendingCertificates(
    unvalidatedConfig as ResolvedConfig,
    findingStore,
    sides,
    async () => isRunning,
  );
  expect(findingStore.findings.filter(({ severity }) => severity === 'error').map(formatFindingLine)).toEqual(
    errors.map((pattern) => expect.stringMatching(pattern)),
  );
});
