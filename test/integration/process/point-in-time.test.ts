import { describe, expect, it } from 'vitest';
import { buildTxns, encodeLog, encodeSnapshot, START_MS } from '../../support/data-files.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';

const time = (clock: string) => `2026-01-31T${clock}Z`;

describe('with a gap in the logs between 03:01:05 and 03:02:01', () => {
  const FILES = {
    'snapshot.0': encodeSnapshot([]),
    'log.100000001': encodeLog(buildTxns(1, 1, 5)),
    'snapshot.100000009': encodeSnapshot(buildTxns(1, 1, 9)),
    'log.200000001': encodeLog(buildTxns(2, 1, 2)),
  };

  it.each([
    [time('03:01:03.500'), time('03:01:03.500')],
    ['gap', time('03:01:04.999')],
  ])('backup --until %s ends before the gap and says where', async (until, end) => {
    const member = await createStoppedMember(FILES);
    const backup = await member.run(
      'backup',
      '--to',
      member.archive,
      '--since',
      time('03:01:02'),
      '--until',
      until,
    );
    expect([backup.exitCode, backup.stderr]).toEqual([0, expect.stringContaining(`ends at ${end}`)]);
    const restoreAt = (clock: string) =>
      member.run('restore', member.archive, '--dry-run', '--at', time(clock));
    expect((await restoreAt('03:01:03.400')).stdout).toContain('(zxid 0x100000003)');
    expect((await restoreAt('03:01:07')).stderr).toContain(`ends at ${end}`);
  });

  it('a backup of a time in the gap is refused with the periods that the member covers', async () => {
    const member = await createStoppedMember(FILES);
    const refusal = await member.run(
      'backup',
      '--to',
      member.archive,
      '--since',
      time('03:01:07'),
      '--until',
      'gap',
    );
    expect([refusal.exitCode, refusal.stderr]).toEqual([
      69,
      expect.stringMatching(/covers \S+ to \S+T03:01:04.999Z, and \S+ to \S+T03:02:02.000Z/),
    ]);
  });

  it.each(['$ZK restore copy', 'tar -c copy | $ZK restore -'])(
    'restore --at picks the snapshot before the gap, and refuses a time in it (case: %s)',
    async (command) => {
      const member = await createStoppedMember(FILES);
      await member.shell('mkdir copy && cp -a data datalog copy');
      const restoreAt = (clock: string) => member.shell(`${command} --dry-run --at ${time(clock)}`);
      expect((await restoreAt('03:01:03.400')).stdout).toContain('(zxid 0x100000003)');
      expect(await restoreAt('03:01:07')).toMatchObject({
        exitCode: 69,
        stderr: expect.stringContaining('covers'),
      });
    },
  );
});

it('a time whose state an earlier restore has replaced is neither listed nor restored', async () => {
  const restoredAt = START_MS + 600_000;
  const member = await createStoppedMember({
    'snapshot.0': encodeSnapshot([]),
    'log.100000001': encodeLog(buildTxns(1, 1, 5)),
    'log.7a00000000001': encodeLog([{ zxid: 0x7a00000000001n, timeMs: restoredAt }]),
  });
  await member.run('backup', '--to', member.archive);
  expect((await member.run('backup', '--list', member.archive)).stdout).toMatch(
    /restorable +\S+ to \S+T03:01:05.000Z, and \S+T03:10:00.000Z to /,
  );
  const restoreAt = (clock: string) =>
    member.run('restore', member.archive, '--dry-run', '--at', time(clock));
  const refusal = { exitCode: 69, stderr: expect.stringContaining('restore --undo') };
  expect(await restoreAt('03:05:00')).toMatchObject(refusal);
  expect(await member.run('backup', '--to', member.archive, '--until', time('03:05:00'))).toMatchObject(
    refusal,
  );
  expect(await restoreAt('03:01:05')).toMatchObject({ exitCode: 0 });
});
