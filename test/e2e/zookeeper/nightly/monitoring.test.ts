import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { LocalEnsemble } from '../../../support/local-ensemble/ensemble.ts';
import { buildProcessTags } from '../../../support/local-ensemble/processes.ts';
import { createEntrypointLaunch, startMembers } from '../../../support/real-members.ts';

const root = join(import.meta.dirname, '../../../..');
const prometheus = spawnSync(join(root, 'scripts/fetch-tool'), ['prometheus'], { encoding: 'utf8' });
if (prometheus.status !== 0)
  process.stderr.write(`SKIPPED: no Prometheus to scrape with: ${prometheus.stderr}\n`);

/**
 * The Prometheus rules that ship with the project, with their durations shortened to seconds so that alerts fire
 * quickly.
 */
const rules = readFileSync(join(root, 'image/monitoring/zookeeper-rules.yaml'), 'utf8')
  .replaceAll(/for: \d+[mh]/g, 'for: 2s')
  .replaceAll(/\[\d+[mh]\]/g, '[10s]');

/**
 * Starts a Prometheus that scrapes the members every second and stops with the ensemble. Returns a function that runs
 * a query and returns the labels of its series.
 */
function startPrometheus({ directory, members }: LocalEnsemble) {
  const listen = `127.0.0.1:${(members[0]?.port ?? 0) + 12}`;
  // Leave the `pod` label off the last member, to cover deployments outside Kubernetes such as Docker Compose.
  const targets = members.map(({ host, healthPort }, index) => ({
    targets: [`${host}:${healthPort}`],
    labels: { namespace: 'shop', ...(index < 2 && { pod: `zk-${index}` }) },
  }));
  const configuration = {
    global: { scrape_interval: '1s', scrape_timeout: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    scrape_configs: [{ job_name: 'zookeeper', static_configs: targets }],
  };
  writeFileSync(join(directory, 'rules.yaml'), rules);
  writeFileSync(join(directory, 'prometheus.yaml'), JSON.stringify(configuration));
  spawn(
    prometheus.stdout.trim(),
    [
      `--config.file=${directory}/prometheus.yaml`,
      `--storage.tsdb.path=${directory}/prometheus`,
      `--web.listen-address=${listen}`,
    ],
    { stdio: 'ignore', env: { ...process.env, ...buildProcessTags(directory) } },
  );
  return async (query: string): Promise<readonly Readonly<Record<string, string>>[]> => {
    const response = await fetch(`http://${listen}/api/v1/query?${new URLSearchParams({ query })}`);
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result.map(({ metric }) => metric);
  };
}

interface Panel {
  readonly title: string;
  readonly targets?: readonly { readonly expr: string }[];
}

const { panels } = JSON.parse(
  readFileSync(join(root, 'image/monitoring/zookeeper-dashboard.json'), 'utf8'),
) as { panels: readonly Panel[] };

/** Returns the queries of a panel as Grafana sends them when every variable is set to "All". */
function listQueries({ targets = [] }: Panel): string[] {
  return targets.map(({ expr }) => expr.replaceAll(/\$[a-z]+/g, '.*'));
}

it.skipIf(prometheus.status !== 0)(
  'a real Prometheus server accepts the dashboard queries, and the alert rules fire only after a member is killed',
  async () => {
    // Silence the warning about known bugs in older ZooKeeper versions, because it would fire an alert on a healthy
    // ensemble.
    const env = { ZK_IGNORE_FINDINGS: 'ZK-DISTRIBUTION-007' };
    const ensemble = await startMembers({ size: 3, launch: createEntrypointLaunch(env) });
    try {
      const runQuery = startPrometheus(ensemble);
      const listFiringAlerts = async () => {
        const alerts = await runQuery('ALERTS{alertstate="firing"}');
        return [...new Set(alerts.map(({ alertname }) => alertname))].toSorted();
      };
      await expect.poll(() => runQuery('count_over_time(up[20s]) > 10 and up == 1')).toHaveLength(3);
      // Poll until no alert fires, because a scrape that fails on a busy machine can cause a brief alert.
      await expect.poll(listFiringAlerts).toEqual([]);

      const queryPanel = async (title: string) => {
        const queries = panels.filter((panel) => panel.title === title).flatMap(listQueries);
        const series = (await Promise.all(queries.map(runQuery))).flat();
        return series.toSorted((left, right) =>
          String(left['member']).localeCompare(String(right['member'])),
        );
      };
      const names = [`${ensemble.members[2].host}:${ensemble.members[2].healthPort}`, 'zk-0', 'zk-1'];
      const columns = {
        mode: expect.stringMatching(/^(leader|follower)$/),
        zookeeper: expect.stringMatching(/^3\./),
        version: expect.any(String),
        config: expect.any(String),
      };
      await expect
        .poll(() => queryPanel('Members'))
        .toMatchObject(names.map((member) => ({ member, ...columns })));
      await expect.poll(() => queryPanel('Heap usage')).toMatchObject(names.map((member) => ({ member })));
      for (const expression of panels.flatMap(listQueries))
        await expect(runQuery(expression), expression).resolves.toBeInstanceOf(Array);

      ensemble.members[0]?.kill('SIGKILL');
      await expect.poll(listFiringAlerts).toEqual(['ZooKeeperMemberDown', 'ZooKeeperQuorumAtTheEdge']);
    } finally {
      await ensemble.close();
    }
  },
);
