import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isSignedBy } from '../../../src/plugin/ca/authority.ts';
import { formatHelmFlags } from '../../../src/plugin/flags.ts';
import { readCopies, writeCopy } from '../../../src/plugin/io/ca-copies.ts';
import { CaCluster } from './ca-cluster.ts';

const CLIENTS = 'replace clients --save-to DIR --chart chart';
const MEMBERS = 'replace members --save-to DIR --chart chart';

const result = (exitCode: number, text = '') => ({ exitCode, output: expect.stringContaining(text) });
const listKeys = (cas: Iterable<[string, { 'tls.key': string }]>) =>
  [...cas].map(([, files]) => files['tls.key']);

/** cert-manager creates another CA, and renews the application's certificate with it. */
function loseClientsCa(cluster: CaCluster): void {
  for (const name of ['zk-clients-ca', 'zk-client-app']) cluster.secrets.delete(name);
  cluster.issue();
}

describe('save and restore', () => {
  it('keep both keys of a CA that was created anew, and reissue only what it has signed', async () => {
    const cluster = new CaCluster();
    const { secrets, directory } = cluster;
    const original = secrets.get('zk-clients-ca');
    for (const text of ['saved zk-quorum-ca', 'already saved'])
      expect(await cluster.run('save DIR')).toEqual(result(0, text));
    expect(statSync(join(directory, 'zk-clients-ca/tls.key')).mode & 0o777).toBe(0o600);
    loseClientsCa(cluster);
    const other = secrets.get('zk-clients-ca');
    expect(await cluster.run('save DIR')).toEqual(result(69, 'another key'));
    expect(await cluster.run('restore DIR --dry-run')).toEqual(result(0, 'would reissue zk-client-app,'));
    expect([cluster.changes, readCopies(directory).size]).toEqual([[], 2]);

    cluster.interruptAfter = 1;
    for (const exitCode of [130, 0, 0]) expect(await cluster.run('restore DIR')).toEqual(result(exitCode));
    expect(cluster.changes).toEqual(['apply zk-clients-ca', 'delete secrets zk-client-app']);
    expect(isSignedBy(secrets.get('zk-client-app'), original)).toBe(true);
    expect(listKeys(readCopies(directory))).toEqual(
      expect.arrayContaining([original?.['tls.key'], other?.['tls.key']]),
    );
  });

  it('restore into a new namespace, and name the generation to install', async () => {
    const cluster = new CaCluster();
    for (const line of ['save DIR', CLIENTS]) await cluster.run(line);
    const ca = cluster.secrets.get('zk-clients-ca-2');
    cluster.isInstalled = false;
    for (const objects of [cluster.secrets, cluster.certificates]) objects.clear();
    expect(await cluster.run('restore DIR')).toEqual(result(0, 'clientsCa.generation=2'));
    expect(cluster.secrets.get('zk-clients-ca-2')).toEqual(ca);
  });

  it('refuse to bring back a CA that has been replaced', async () => {
    const [old, fresh] = [new CaCluster(), new CaCluster()];
    for (const line of ['save DIR', CLIENTS]) await old.run(line);
    expect(await fresh.run(`restore ${old.directory}`)).toEqual(result(78, 'clientsCa.generation=2'));
    expect(fresh.changes).toEqual([]);
  });

  it('name a CA in use of which the directory has no copy', async () => {
    const cluster = new CaCluster();
    for (const line of ['save DIR', CLIENTS]) await cluster.run(line);
    rmSync(join(cluster.directory, 'zk-clients-ca-2'), { recursive: true });
    expect(await cluster.run('restore DIR')).toEqual(result(0, 'no copy of zk-clients-ca-2'));
  });

  it('change nothing if a copy is damaged', async () => {
    const cluster = new CaCluster();
    await cluster.run('save DIR');
    loseClientsCa(cluster);
    writeFileSync(join(cluster.directory, 'zk-quorum-ca/tls.key'), '');
    expect(await cluster.run('restore DIR')).toEqual(result(78, 'zk-quorum-ca'));
    expect(await cluster.run('save DIR')).toEqual(result(69, 'damaged copy'));
    expect(cluster.changes).toEqual([]);
  });
});

describe('replace', () => {
  it.each([
    [CLIENTS, 'zk-quorum-ca zk-quorum-tls zk-client-app zk-clients-ca-2 zk-server-tls-2'],
    [MEMBERS, 'zk-clients-ca zk-server-tls zk-client-app zk-quorum-ca-2 zk-quorum-tls-2'],
  ])('%s completes although each change is interrupted, and then begins no other', async (line, names) => {
    const cluster = new CaCluster();
    const upgrades = () => cluster.changes.filter((change) => change.startsWith('upgrade'));
    // Each run repeats the current upgrade, and the deletion of the Certificates.
    for (let count = 1; ; count += 1) {
      cluster.interruptAfter = cluster.changes.length + count;
      const { exitCode } = await cluster.run(line);
      if (exitCode === 0) break;
      expect(exitCode).toBe(130);
    }
    expect([...new Set(upgrades())].join()).toMatch(
      /^(upgrade create,)?upgrade trust,upgrade issue,upgrade done$/,
    );
    for (const objects of [cluster.secrets, cluster.certificates])
      expect(new Set(objects.keys())).toEqual(new Set(names.split(' ')));
    expect(listKeys(cluster.secrets)).toEqual(
      expect.arrayContaining(listKeys(readCopies(cluster.directory))),
    );
    expect(cluster.revisions.has(1)).toBe(false);

    Object.assign(cluster, { interruptAfter: 0, changes: [] });
    expect(await cluster.run(line)).toEqual(result(0, 'add --generation 3'));
    expect(cluster.changes).toEqual([]);
    expect(await cluster.run(`${line} --generation 3`)).toEqual(result(0, 'generation=3'));
  });

  it('without the chart, does the rest and prints each value', async () => {
    const cluster = new CaCluster();
    for (const stage of ['create', 'trust', 'issue', 'done']) {
      const values = `tls.certManager.clientsCa.generation=2,tls.certManager.clientsCa.stage=${stage}`;
      expect(await cluster.run('replace clients --save-to DIR')).toEqual(result(1, `Set ${values}\n`));
      cluster.deploy(values);
    }
    const [ca, cross] = ['zk-clients-ca-2', 'zk-clients-ca-2-cross'].map(
      (name) => cluster.secrets.get(name)?.['tls.key'],
    );
    expect(ca).toBe(cross);
    expect(await cluster.run('replace clients --save-to DIR')).toEqual(result(0, 'complete'));
  });

  it.each<[string, (cluster: CaCluster) => unknown]>([
    [
      'CN=app at web',
      (cluster) =>
        Object.assign(cluster, { clientCertificate: { subject: 'CN=app', issuer: 'CN=zk-clients-ca' } }),
    ],
    [
      'without a certificate at web',
      (cluster) => Object.assign(cluster, { clientCertificate: { subject: '', issuer: '' } }),
    ],
    ['zk-0, which cannot tell', (cluster) => Object.assign(cluster, { clientCertificate: undefined })],
    ['the Issuer zk-clients-ca: mine', (cluster) => cluster.certificates.set('mine', 'zk-clients-ca')],
  ])('stops before the old CA is removed, and names %s', async (text, change) => {
    const cluster = new CaCluster();
    change(cluster);
    expect(await cluster.run(CLIENTS)).toEqual(result(1, text));
    expect(cluster.changes.at(-1)).toBe('upgrade issue');
    expect(await cluster.run(`${CLIENTS} --lock-out`)).toEqual(result(0));
  });

  it('does not stop for a client with the new CA', async () => {
    const clientCertificate = { subject: 'CN=app', issuer: 'CN=zk-clients-ca-2' };
    expect(await Object.assign(new CaCluster(), { clientCertificate }).run(CLIENTS)).toEqual(result(0));
  });

  it('deletes no CA if the last stage is rolled back meanwhile', async () => {
    const cluster = new CaCluster();
    cluster.deploy('quorumCa.generation=2,stage=done');
    cluster.onPrint = (text) =>
      text.startsWith('Deleting') && cluster.deploy('quorumCa.generation=2,stage=issue');
    expect(await cluster.run('replace members --save-to DIR')).toEqual(result(69, 'no CA was deleted'));
    expect(cluster.changes).toEqual([]);
  });

  it('keeps the stage of the other CA in each upgrade', async () => {
    const cluster = new CaCluster();
    for (const line of [CLIENTS, MEMBERS]) await cluster.run(line);
    expect(cluster.lastHelmCommand).toContain('clientsCa.generation=2,tls.certManager.clientsCa.stage=done');
  });

  it('keeps a copy of a later generation that it deletes', async () => {
    const [cluster, later] = [new CaCluster(), new CaCluster().secrets.get('zk-quorum-ca')];
    cluster.deploy('quorumCa.generation=2,stage=done');
    if (later) cluster.secrets.set('zk-quorum-ca-3', later);
    expect(await cluster.run(MEMBERS)).toEqual(result(0, 'kept a copy of zk-quorum-ca-3'));
    expect(listKeys(readCopies(cluster.directory))).toContain(later?.['tls.key']);
  });

  it('deletes no CA unless its successor is saved', async () => {
    const cluster = new CaCluster();
    for (const [, files] of [...cluster.secrets].slice(0, 1))
      writeCopy(cluster.directory, 'zk-quorum-ca-2', files);
    expect(await cluster.run(MEMBERS)).toEqual(result(69, 'another key'));
    expect(cluster.secrets.has('zk-quorum-ca')).toBe(true);
  });

  it.each<[string, object, number, string]>([
    [`${CLIENTS} --dry-run`, {}, 0, 'would upgrade with'],
    [CLIENTS, { mayDelete: false }, 1, 'Forbidden'],
    [`${CLIENTS} --generation 3`, {}, 64, 'must be 1 or 2'],
    ['replace clients', {}, 64, '--save-to'],
  ])('%s changes nothing with %j', async (line, state, exitCode, text) => {
    const cluster = Object.assign(new CaCluster(), state);
    expect(await cluster.run(line)).toEqual(result(exitCode, text));
    expect([cluster.changes, existsSync(cluster.directory)]).toEqual([[], false]);
  });

  it('lets Helm reach the same cluster as the same user, or refuses', () => {
    const format = (...flags: string[]) => formatHelmFlags({ flags }, { namespace: 'db', context: 'prod' });
    expect(format('--as=me', '--v=6')).toEqual([
      '--namespace=db',
      '--kube-context=prod',
      '--kube-as-user=me',
    ]);
    expect(() => format('--cluster=other')).toThrow('--cluster cannot be passed on');
  });
});
