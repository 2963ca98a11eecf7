import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { listConfigVoterIds } from '../../../../../src/config/ensemble/dynamic-config.ts';
import type { Log } from '../../../../../src/platform/logging/logger.ts';
import { readStoredDynamicConfig } from '../../../../../src/quorum/io/dynamic-config-files.ts';
import { createConfigSaver } from '../../../../../src/supervisor/tasks/reconfig/save-config.ts';
import type { RequestResult } from '../../../../../src/util/request-result.ts';

const formatServer = (id: number) => `server.${id}=zk-${id}:2888:3888:participant;0.0.0.0:2181`;
/** Builds ZooKeeper's response to the `conf` four-letter command for the given server ids and configuration version. */
const conf = (ids: readonly number[], version: string) =>
  [
    'clientPort=2181',
    'secureClientPort=-1',
    'membership: ',
    ...ids.map(formatServer),
    `version=${version}`,
    '',
  ].join('\n');

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'zk-committed-'));
  mkdirSync(join(dataDir, 'conf'));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const writeConfiguration = (ids: readonly number[], version: string) =>
  writeFileSync(join(dataDir, 'conf', `zoo.cfg.dynamic.${version}`), `${ids.map(formatServer).join('\n')}\n`);

/**
 * Runs the task that saves the dynamic configuration until it has consumed all `conf` responses. `duringGracePeriod` is
 * called whenever the task waits for ZooKeeper to write the configuration itself.
 */
async function runSaver(
  responses: readonly (string | undefined)[],
  duringGracePeriod: () => void = () => {},
) {
  const log: string[] = [];
  const remaining = [...responses];
  let refreshCount = 0;
  const context = {
    log: { write: (_level: string, line: string) => log.push(line) } as unknown as Log,
    signal: new AbortController().signal,
    membership: {
      refresh: async () => {
        refreshCount += 1;
      },
    },
  };
  const queryConf = async (): Promise<RequestResult> => {
    const text = remaining.shift();
    return text === undefined ? { kind: 'refused', tookMs: 1 } : { kind: 'answer', text, tookMs: 1 };
  };
  const settings = { dataDir, clientPort: 2_181, clientAddress: undefined };
  const save = createConfigSaver(settings, context, queryConf, async () => duringGracePeriod());
  while (remaining.length > 0) await save();
  return { log, refreshCount, fileNames: readdirSync(join(dataDir, 'conf')).sort() };
}

it('if ZooKeeper has not written its current dynamic configuration to disk, the supervisor saves it for the next startup', async () => {
  writeConfiguration([1, 2, 3, 4, 5], '3c0000010c');
  const newer = conf([1, 2, 3], '3c0000018a');
  const { fileNames, refreshCount, log } = await runSaver([newer, newer]);
  expect(fileNames).toEqual(['heard.3c0000018a', 'zoo.cfg.dynamic.3c0000010c']);
  expect(refreshCount).toBe(1);
  expect(log).toEqual([
    'ZooKeeper did not save the committed configuration 3c0000018a, so zk-entrypoint has saved it',
  ]);
  const membership = readStoredDynamicConfig({ dataDir });
  expect(membership.kind === 'committed' && listConfigVoterIds(membership.configuration)).toEqual([1, 2, 3]);
  expect(readFileSync(join(dataDir, 'conf', 'heard.3c0000018a'), 'utf8')).toBe(
    `${[1, 2, 3].map(formatServer).join('\n').replaceAll(';0.0.0.0:2181', '')}\n`,
  );
});

it('the supervisor does not save a new dynamic configuration if ZooKeeper itself writes it to disk after a short delay', async () => {
  writeConfiguration([1, 2, 3], '100000004');
  const newer = conf([1, 2, 3, 4], '100000009');
  const { fileNames, refreshCount } = await runSaver([newer, newer], () => {
    writeConfiguration([1, 2, 3, 4], '100000009');
  });
  expect(fileNames).toEqual(['zoo.cfg.dynamic.100000004', 'zoo.cfg.dynamic.100000009']);
  expect(refreshCount).toBe(0);
});

it.each<[string, (string | undefined)[]]>([
  ['the volume is up to date', [conf([1, 2, 3], '100000004')]],
  ['the server uses an older configuration', [conf([1, 2], '100000001')]],
  ['nothing was committed', [conf([1, 2, 3], '0')]],
  ['the server does not respond', [undefined, undefined]],
  ['the conf command is not whitelisted', ['conf is not executed because it is not in the whitelist.']],
  ['the server is standalone', ['clientPort=2181\nserverId=0\n']],
])(
  'the supervisor saves nothing unless ZooKeeper reports a dynamic configuration that is newer than the one on disk (case: %s)',
  async (_, responses) => {
    writeConfiguration([1, 2, 3], '100000004');
    const { fileNames, log } = await runSaver(responses);
    expect(fileNames).toEqual(['zoo.cfg.dynamic.100000004']);
    expect(log).toEqual([]);
  },
);

it('a failure to save the dynamic configuration is logged only once, and the save is retried until it succeeds', async () => {
  const newer = conf([1, 2], '200000001');
  // Delete the conf directory, so that saving the configuration fails.
  rmSync(join(dataDir, 'conf'), { recursive: true });
  let attempts = 0;
  const { log, fileNames } = await runSaver(Array(6).fill(newer), () => {
    attempts += 1;
    if (attempts === 3) mkdirSync(join(dataDir, 'conf'));
  });
  expect(log).toEqual([
    expect.stringMatching(
      /^the committed configuration 200000001 could not be saved to the volume: .*heard\.200000001 /,
    ),
    'ZooKeeper did not save the committed configuration 200000001, so zk-entrypoint has saved it',
  ]);
  expect(fileNames).toContain('heard.200000001');
});
