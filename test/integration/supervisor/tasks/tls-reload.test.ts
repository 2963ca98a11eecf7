import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { inspectTlsStore } from '../../../../src/config/io/tls-key-stores.ts';
import { type ResolvedConfig, resolveConfig } from '../../../../src/config/resolve.ts';
import { listConfiguredStores } from '../../../../src/config/validation/tls/stores.ts';
import { FindingStore } from '../../../../src/findings/store.ts';
import { BackgroundTasks } from '../../../../src/supervisor/tasks/background-tasks.ts';
import { TlsStoreWriter } from '../../../../src/supervisor/tasks/tls-reload.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';
import { createOpensslWorkspace } from '../../../support/openssl.ts';

const { directory: workDir, issue } = createOpensslWorkspace();
const DAY_MS = 86_400_000;
for (const name of ['old', 'renewed'])
  issue(name, { days: 30, extensions: ['subjectAltName=DNS:localhost'] });

const secretDir = join(workDir, 'mounted');
mkdirSync(secretDir);

/**
 * Copies the named self-signed certificate and its key into the directory that simulates a mounted Kubernetes Secret.
 */
function mount(name: string): void {
  copyFileSync(join(workDir, `${name}.key`), join(secretDir, 'tls.key'));
  for (const file of ['tls.crt', 'ca.crt']) copyFileSync(join(workDir, `${name}.crt`), join(secretDir, file));
}

async function createWriter(variables: Variables) {
  const machine = createFakeMachine({ release: '3.9.6', variables, jars: ['netty-codec.jar'] });
  const prepared = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  const findingStore = new FindingStore({ ignoredFindings: [], strict: false });
  const log = { write: vi.fn(), flush: async () => undefined };
  const config = prepared.unvalidatedConfig as ResolvedConfig;
  const getProblems = () => findingStore.findings.map(({ code, problem }) => `${code} ${problem}`);
  return { writer: new TlsStoreWriter(config, findingStore, log), prepared, config, log, getProblems };
}

afterEach(() => vi.useRealTimers());

it('valid key stores and trust stores for client and quorum TLS are generated from a mounted TLS directory', async () => {
  mount('old');
  const { writer, prepared } = await createWriter({
    ZK_REPLICAS: '3',
    ZK_TLS_DIR: secretDir,
    ZK_TLS_WORK_DIR: join(workDir, 'members'),
  });
  expect(writer.writeInitialStores()).toBe(true);
  const stores = listConfiguredStores(prepared.validationInput).map(inspectTlsStore);
  const validStore = { problem: undefined, certificates: [expect.objectContaining({ name: 'old' })] };
  expect(stores).toMatchObject([validStore, validStore, validStore, validStore]);
  expect(stores.map(({ rejection }) => rejection)).toEqual(Array(4).fill(undefined));
});

it('the TLS reload task rejects a renewed certificate that no longer covers the hostname of the member', async () => {
  const { writer, prepared, config, log, getProblems } = await createWriter({
    ZK_REPLICAS: '1',
    ZK_CLIENT_TLS_DIR: secretDir,
    ZK_TLS_WORK_DIR: join(workDir, 'named'),
  });
  issue('own', { extensions: [`subjectAltName=DNS:${config.ensemble.self.host}`] });
  mount('own');
  expect(writer.writeInitialStores()).toBe(true);
  const abortController = new AbortController();
  new BackgroundTasks(prepared, { log, signal: abortController.signal }).startTlsReload(writer);
  mount('renewed');
  await expect
    .poll(getProblems)
    .toEqual([expect.stringMatching(/^ZK-TLS-020 the new certificate is not valid for /)]);
  abortController.abort();
});

it('a renewed certificate whose validity period starts in the future is loaded only once that period begins', async () => {
  mount('old');
  const { writer, getProblems } = await createWriter({
    ZK_REPLICAS: '1',
    ZK_CLIENT_TLS_DIR: secretDir,
    ZK_TLS_WORK_DIR: join(workDir, 'work'),
  });
  expect(writer.writeInitialStores()).toBe(true);
  const readKeyStore = () => readFileSync(join(workDir, 'work', 'client-key.pem'), 'utf8');
  const oldKeyStore = readKeyStore();

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() - DAY_MS });
  mount('renewed');
  writer.reload();
  expect(getProblems()).toEqual([expect.stringMatching(/^ZK-TLS-020 .* is not valid before/)]);
  expect(readKeyStore()).toBe(oldKeyStore);

  vi.useRealTimers();
  writer.reload();
  expect(getProblems()).toEqual([]);
  expect(readKeyStore()).not.toBe(oldKeyStore);
});
