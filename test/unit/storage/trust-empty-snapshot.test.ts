import { describe, expect, it } from 'vitest';
import { renderZooCfgFile } from '../../../src/config/render/zoo-cfg.ts';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import { checkLogsWithoutSnapshot } from '../../../src/storage/snapshot-findings.ts';

describe('starting ZooKeeper with transaction logs but no snapshot', () => {
  const input = {
    settings: { extraConfig: [], fourLetterWords: [], confDir: '/conf', adminPort: 0 },
    ensemble: { members: [], myid: 1, self: { role: 'participant' } },
    distribution: { version: { major: 3, minor: 9, patch: 6 } },
  } as never as Parameters<typeof renderZooCfgFile>[0];

  it('snapshot.trust.empty is written to zoo.cfg only if the user has allowed it with ZK_CONSENT', () => {
    expect(renderZooCfgFile({ ...input, trustEmptySnapshots: true }).content).toContain(
      'snapshot.trust.empty=true\n',
    );
    expect(renderZooCfgFile(input).content).not.toContain('snapshot.trust.empty');
  });

  it('the error about missing snapshots first recommends resyncing from the other members, and offers starting without a snapshot only as a last resort', () => {
    const listing = {
      data: parseDataDirListing('/data', []),
      log: parseDataDirListing('/log', ['log.100000001']),
    };
    const [error] = checkLogsWithoutSnapshot(
      { listing } as never,
      { major: 3, minor: 9, patch: 6 },
      { lastVersion: undefined, hasPeers: true },
    );
    const advice = expect.stringMatching(
      /^if the other members have quorum, let this member join .* only if/,
    );
    expect(error?.remedy).toEqual({ kubernetes: advice, docker: advice, machine: advice });
  });
});

it.each([
  ['complete logs of a single server', false, { isComplete: true }, undefined, false],
  ['complete logs after a start on 3.4', false, { isComplete: true }, '3.4.13', false],
  ['complete logs after a start on 3.9, which wrote a snapshot', true, { isComplete: true }, '3.9.7', true],
  ['unproven logs of a member', false, { isComplete: false }, undefined, true],
  ['unproven logs of a single server', true, { isComplete: false }, undefined, false],
  ['logs with a gap', true, undefined, undefined, true],
])('whether %s are refused: %s', (_, isRefused, logsOnly, lastVersion, hasPeers) => {
  const listing = { data: parseDataDirListing('/data', []), log: parseDataDirListing('/log', ['log.1']) };
  const version = { major: 3, minor: 9, patch: 7 };
  const errors = checkLogsWithoutSnapshot({ listing, logsOnly } as never, version, { lastVersion, hasPeers });
  expect(errors.map(({ code }) => code)).toEqual(isRefused ? ['ZK-VOLUME-004'] : []);
});
