/** Runs the manual's commands for the CAs in the wrong situations. The long cluster tests follow them in the right order. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readDocumentedBlocks } from '../../support/cluster/documentation.ts';
import { CA_EXTENSION, createOpensslWorkspace } from '../../support/openssl.ts';
import { createTempDirectory, writeShellScript } from '../../support/run-program.ts';
import { KUBECTL_PATH } from './rendered.ts';
import { startSecretStore } from './secret-store.ts';

const openssl = createOpensslWorkspace();
const readSteps = (heading: string) => readDocumentedBlocks('docs/security.md', heading);
const [save, restore = ''] = readSteps('Save and restore the CAs');
const [, copyKey = '', , , , deleteOld = ''] = readSteps("Replace the clients' CA");

const read = (name: string) => {
  const certificate = openssl.text(`${name}.crt`);
  return { 'ca.crt': certificate, 'tls.crt': certificate, 'tls.key': openssl.text(`${name}.key`) };
};

/** `issuers` are the CAs of the current stage. Each Secret has a Certificate of the same name. */
async function useCluster(issuers: readonly string[], secrets: Readonly<Record<string, string>>) {
  const store = await startSecretStore(
    issuers,
    Object.entries(secrets).map(([name, key]) => [name, read(key)]),
  );
  onTestFinished(store.close);
  const cwd = createTempDirectory();
  // The store has no schemas, and cannot read the Protobuf that `create secret` sends.
  const script = `real() { ${KUBECTL_PATH} --server=${store.url} "$@"; }
    case "$*" in
      *--dry-run*) real "$@" ;;
      create*) real "$@" --dry-run=client -o json | real create --validate=false -f - ;;
      apply*) real "$@" --validate=false ;;
      *) real "$@" ;;
    esac`;
  writeShellScript(join(cwd, 'bin/kubectl'), script);
  writeShellScript(join(cwd, 'bin/helm'), '');
  const env = { PATH: `${cwd}/bin:/usr/bin:/bin`, HOME: cwd };
  return {
    ...store,
    cwd,
    run: async (commands: string) =>
      (
        await execa('bash', ['-c', commands], {
          cwd,
          env,
          extendEnv: false,
          all: true,
          timeout: 120_000,
          reject: false,
        })
      ).all,
    readCopy: (name: string) => readFileSync(join(cwd, name, 'tls.key'), 'utf8'),
  };
}

describe.skipIf(KUBECTL_PATH === '')("the manual's commands", () => {
  const REPLACED = {
    'zk-clients-ca': 'old',
    'zk-server-tls': 'old',
    'zk-clients-ca-2-cross': 'new',
    'zk-clients-ca-2': 'new',
    'zk-server-tls-2': 'new',
    'zk-quorum-ca': 'old',
    'zk-server-tls-password': 'old',
  };
  beforeAll(() => {
    for (const name of ['old', 'new']) openssl.issue(name, { extensions: [CA_EXTENSION] });
  });

  it('save the CA in use, and delete the old one only after that', async () => {
    const { run, readCopy, secrets, cwd } = await useCluster(['zk-clients-ca-2', 'zk-quorum-ca'], REPLACED);
    await run(deleteOld);
    expect([...secrets.keys()]).toEqual(Object.keys(REPLACED));
    for (const commands of [save, deleteOld, save, deleteOld]) await run(commands);
    expect(readCopy('zk-clients-ca-2')).toBe(read('new')['tls.key']);
    expect(existsSync(join(cwd, 'zk-clients-ca'))).toBe(false);
    expect([...secrets.keys()]).toEqual([
      'zk-clients-ca-2',
      'zk-server-tls-2',
      'zk-quorum-ca',
      'zk-server-tls-password',
    ]);
  });

  it('delete nothing before the last stage', async () => {
    const { run, secrets } = await useCluster(
      ['zk-clients-ca', 'zk-clients-ca-2-cross', 'zk-clients-ca-2'],
      REPLACED,
    );
    for (const commands of [save, deleteOld]) await run(commands);
    expect([...secrets.keys()]).toEqual(Object.keys(REPLACED));
  });

  it('keep the copy of a CA that was lost or silently replaced, and restore it', async () => {
    const { run, readCopy, secrets } = await useCluster(['zk-clients-ca-2'], { 'zk-clients-ca-2': 'old' });
    await run(save);
    secrets.clear();
    expect(await run(save)).toContain('zk-clients-ca-2 was not saved');
    secrets.set('zk-clients-ca-2', read('new'));
    expect(await run(save)).toContain('another key');
    expect(readCopy('zk-clients-ca-2')).toBe(read('old')['tls.key']);
    await run(restore);
    expect([...secrets]).toEqual([['zk-clients-ca-2', read('old')]]);
  });

  it('overwrite no CA with a damaged copy', async () => {
    const { run, secrets, cwd } = await useCluster(['zk-clients-ca'], { 'zk-clients-ca': 'old' });
    await run(save);
    writeFileSync(join(cwd, 'zk-clients-ca/tls.key'), '');
    await run(restore);
    expect([...secrets]).toEqual([['zk-clients-ca', read('old')]]);
  });

  it('copy the key of the cross-signed CA only once it exists', async () => {
    const { run, secrets } = await useCluster(['zk-clients-ca-2', 'zk-clients-ca-3-cross'], {
      'zk-clients-ca-2': 'old',
    });
    await run(copyKey);
    expect([...secrets.keys()]).toEqual(['zk-clients-ca-2']);
    secrets.set('zk-clients-ca-3-cross', read('new'));
    for (const commands of [copyKey, copyKey]) await run(commands);
    expect(secrets.get('zk-clients-ca-3')?.['tls.key']).toBe(read('new')['tls.key']);
  });
});
