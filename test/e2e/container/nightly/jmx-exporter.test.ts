import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { canRunContainers, useContainerNetwork } from '../../../support/container-engine.ts';
import { startPod, waitForServingPod } from '../pod.ts';

function copyExporter(directory: string): void {
  const fetchTool = join(import.meta.dirname, '../../../../scripts/fetch-tool');
  const jars = execFileSync(fetchTool, ['jmx-exporter'], { encoding: 'utf8' }).trim();
  const [jar = ''] = globSync(`${jars}/jmx_prometheus_javaagent-*.jar`);
  mkdirSync(directory);
  copyFileSync(jar, join(directory, 'exporter.jar'));
  writeFileSync(join(directory, 'exporter.yaml'), 'rules:\n  - pattern: ".*"\n');
}

describe.skipIf(!canRunContainers)('a server with the Prometheus JMX exporter as an agent', () => {
  const network = useContainerNetwork('exporter');

  it('exports its beans, and logs no error', async () => {
    const directory = join(network().directory, 'agent');
    copyExporter(directory);
    const pod = await startPod(network(), {
      ordinal: 0,
      variables: { SERVER_JVMFLAGS: '-javaagent:/agent/exporter.jar=127.0.0.1:9404:/agent/exporter.yaml' },
      flags: ['-v', `${directory}:/agent:ro`],
    });
    await waitForServingPod(pod);
    const scrape = "fetch('http://127.0.0.1:9404/metrics').then((it) => it.text()).then(console.log)";
    expect((await pod.exec('node', '-e', scrape)).stdout).toMatch(
      /^org_apache_ZooKeeperService_\w+NodeCount/m,
    );
    const log = await pod.log();
    expect(log).not.toMatch(/\[error *\]| ERROR |Purge task is not scheduled/);
    expect(log).toContain('purge by zk-entrypoint every 24 h');
  });
});
