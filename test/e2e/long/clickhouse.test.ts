import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createLocalEnsemble } from '../../support/local-ensemble/ensemble.ts';
import type { LocalMember } from '../../support/local-ensemble/member.ts';
import { reservePortBlock } from '../../support/local-ensemble/ports.ts';
import {
  createEntrypointLaunch,
  getTestZooKeeperHome,
  restartMemberAndWait,
  waitForServingMembers,
} from '../../support/real-members.ts';

const clickHouse = spawnSync(join(import.meta.dirname, '../../../scripts/fetch-tool'), ['clickhouse'], {
  encoding: 'utf8',
});
if (clickHouse.status !== 0)
  process.stderr.write(`SKIPPED: ClickHouse is not available: ${clickHouse.stderr}\n`);

const hasDynamicMembership = !getTestZooKeeperHome().includes('zookeeper-3.4');
const ROWS_PER_INSERT = 10;

type Query = (sql: string) => Promise<string>;

/** Starts a ClickHouse server on loopback with one replica of the table `events`, and returns a function that queries it. */
async function startReplica(
  name: string,
  workDir: string,
  zooKeepers: readonly LocalMember[],
): Promise<Query> {
  const { ports, release } = await reservePortBlock(3);
  const [httpPort, tcpPort, interserverPort] = ports;
  const nodes = zooKeepers.map(({ host, port }) => `<node><host>${host}</host><port>${port}</port></node>`);
  const config = join(workDir, `${name}.xml`);
  writeFileSync(
    config,
    `<yandex>
      <logger><level>warning</level><log>${workDir}/${name}.log</log></logger>
      <listen_host>127.0.0.1</listen_host>
      <http_port>${httpPort}</http_port>
      <tcp_port>${tcpPort}</tcp_port>
      <interserver_http_host>127.0.0.1</interserver_http_host>
      <interserver_http_port>${interserverPort}</interserver_http_port>
      <path>${workDir}/${name}/</path>
      <mark_cache_size>16777216</mark_cache_size>
      <profiles><default/></profiles>
      <quotas><default/></quotas>
      <users><default>
        <password/><networks><ip>127.0.0.1</ip></networks><profile>default</profile><quota>default</quota>
      </default></users>
      <zookeeper>${nodes.join('')}</zookeeper>
    </yandex>`,
  );
  const server = execa(clickHouse.stdout.trim(), [`--config-file=${config}`], {
    cwd: workDir,
    env: { TZ: 'UTC' },
    reject: false,
  });
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await server;
    release();
  });
  const query: Query = async (sql) => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/`, { method: 'POST', body: sql });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return text.trim();
  };
  await expect.poll(() => query('SELECT 1')).toBe('1');
  await query(
    `CREATE TABLE events (id UInt32) ENGINE = ReplicatedMergeTree('/clickhouse/events', '${name}') ORDER BY id`,
  );
  await expect.poll(() => query('SELECT active_replicas = total_replicas FROM system.replicas')).toBe('1');
  return query;
}

/**
 * Keeps inserting rows with consecutive IDs, alternating between the replicas, and retries failed inserts. ClickHouse
 * deduplicates retries with checksums that it stores in ZooKeeper. A lost ZooKeeper write therefore causes a missing or
 * duplicate row.
 */
function keepInserting(replicas: readonly Query[]) {
  let rows = 0;
  let isStopping = false;
  let isAborted = false;
  const done = (async () => {
    for (let attempt = 0, isPending = false; !isAborted && (isPending || !isStopping); attempt++) {
      const values = Array.from({ length: ROWS_PER_INSERT }, (_, index) => `(${rows + index})`);
      const query = replicas[attempt % replicas.length] as Query;
      isPending = await query(`INSERT INTO events VALUES ${values.join()}`).then(
        () => false,
        () => true,
      );
      if (!isPending) rows += ROWS_PER_INSERT;
      await sleep(200);
    }
  })();
  onTestFinished(() => {
    isAborted = true;
  });
  return {
    async waitForProgress() {
      const before = rows;
      await expect.poll(() => rows).toBeGreaterThan(before + 2 * ROWS_PER_INSERT);
    },
    /** Stops inserting, and returns the number of rows that ClickHouse has acknowledged. */
    async stop() {
      isStopping = true;
      await done;
      return rows;
    },
  };
}

describe.skipIf(clickHouse.status !== 0 || !hasDynamicMembership)('a replicated ClickHouse table', () => {
  it('the table keeps every row while ZooKeeper goes through a rolling restart and grows from 3 to 5 members', async () => {
    const ensemble = await createLocalEnsemble({
      size: 5,
      launch: createEntrypointLaunch({ ZK_MEMBERSHIP: 'dynamic' }),
    });
    onTestFinished(() => ensemble.close());
    const [initialMembers, memberAddresses] = [
      ensemble.members.slice(0, 3),
      ensemble.memberAddresses.slice(0, 3),
    ];
    for (const member of initialMembers) member.start({ memberAddresses });
    await waitForServingMembers(...initialMembers);
    const replicas = [
      await startReplica('one', ensemble.directory, initialMembers),
      await startReplica('two', ensemble.directory, initialMembers),
    ];
    const inserts = keepInserting(replicas);
    await inserts.waitForProgress();

    for (const member of initialMembers.toReversed()) {
      await restartMemberAndWait(member, { memberAddresses });
      await inserts.waitForProgress();
    }
    for (const member of ensemble.members.slice(3)) member.start();
    const quorum = async () =>
      JSON.parse((await ensemble.members[0].run(['status', '--output', 'json'])).stdout).quorum;
    await expect.poll(quorum).toMatchObject({ voters: 5, serving: 5 });
    await inserts.waitForProgress();

    const rows = await inserts.stop();
    for (const query of replicas)
      await expect
        .poll(() => query('SELECT count(), uniqExact(id), max(id) + 1 FROM events'))
        .toBe(`${rows}\t${rows}\t${rows}`);
    process.stdout.write(`both replicas have all ${rows} acknowledged rows\n`);
  });
});
