import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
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
import { CA_EXTENSION, createOpensslWorkspace } from '../../../support/openssl.ts';

const { directory: workDir, issue, text } = createOpensslWorkspace();
const DAY_MS = 86_400_000;
for (const name of ['ca', 'new-ca']) issue(name, { subject: '/CN=ca', extensions: [CA_EXTENSION] });
issue('renewed-ca', { subject: '/CN=ca', existingKeyFile: 'ca.key', extensions: [CA_EXTENSION] });
for (const [name, issuer] of Object.entries({ old: 'ca', renewed: 'ca', moved: 'new-ca' }))
  issue(name, { issuer, days: 30, extensions: ['subjectAltName=DNS:localhost'] });

const secretDir = join(workDir, 'mounted');
mkdirSync(secretDir);

/**
 * Copies the named certificate and its key into the directory that simulates a mounted Kubernetes Secret.
 */
function mount(name: string, authorities = ['ca']): void {
  copyFileSync(join(workDir, `${name}.key`), join(secretDir, 'tls.key'));
  copyFileSync(join(workDir, `${name}.crt`), join(secretDir, 'tls.crt'));
  writeFileSync(join(secretDir, 'ca.crt'), authorities.map((authority) => text(`${authority}.crt`)).join(''));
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
  expect(stores).toMatchObject(
    ['old', 'ca', 'old', 'ca'].map((name) => ({ problem: undefined, certificates: [{ name }] })),
  );
  expect(stores.map(({ rejection }) => rejection)).toEqual(Array(4).fill(undefined));
});

it('the TLS reload task rejects a renewed certificate that no longer covers the hostname of the member', async () => {
  const { writer, prepared, config, log, getProblems } = await createWriter({
    ZK_REPLICAS: '1',
    ZK_CLIENT_TLS_DIR: secretDir,
    ZK_TLS_WORK_DIR: join(workDir, 'named'),
  });
  issue('own', { issuer: 'ca', extensions: [`subjectAltName=DNS:${config.ensemble.self.host}`] });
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

it.each([
  ['has a new key', ['ca'], 'moved', 'new-ca', [expect.stringMatching(/^ZK-TLS-014 .* another CA/)]],
  ['has kept its key', ['ca'], 'renewed', 'renewed-ca', []],
  ['was added to the bundle before', ['ca', 'new-ca'], 'moved', 'new-ca', []],
])(
  'a renewal is loaded, with a warning only if clients need a new CA (the CA %s)',
  async (_, before, name, after, problems) => {
    mount('old', before);
    const { writer, getProblems } = await createWriter({
      ZK_REPLICAS: '1',
      ZK_CLIENT_TLS_DIR: secretDir,
      ZK_TLS_WORK_DIR: join(workDir, 'rotated'),
    });
    writer.writeInitialStores();
    mount(name, [after]);
    writer.reload();
    writer.reload();
    expect(getProblems()).toEqual(problems);
    expect(text('rotated/client-key.pem')).toContain(text(`${name}.crt`));

    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * DAY_MS });
    writer.reload();
    expect(getProblems()).toEqual([]);
  },
);

it.each([
  ['the certificate', 'renewed', 'ca', [['key.pem'], []]],
  ['the CA certificate', 'old', 'renewed-ca', [['trust.jks'], []]],
  ['both', 'renewed', 'renewed-ca', [['trust.jks'], ['key.pem']]],
])(
  'a reload replaces one store at a time, and a renewal is logged once (renewal of %s)',
  async (_, name, authority, expectedChanges) => {
    mount('old');
    const { writer, log } = await createWriter({
      ZK_REPLICAS: '1',
      ZK_CLIENT_TLS_DIR: secretDir,
      ZK_TLS_WORK_DIR: join(workDir, 'staged'),
    });
    writer.writeInitialStores();
    mount(name, [authority]);
    const stores = ['trust.jks', 'key.pem'];
    const read = (store: string) => text(`staged/client-${store}`);
    const changes = expectedChanges.map(() => {
      const before = stores.map(read);
      writer.reload();
      return stores.filter((store, index) => read(store) !== before[index]);
    });
    expect(changes).toEqual(expectedChanges);
    expect(log.write).toHaveBeenCalledOnce();
  },
);
