import { expect, it } from 'vitest';
import { adler32, buildTxns, encodeLog, encodeSnapshot } from '../../support/data-files.ts';
import { createStoppedMember } from '../../support/stopped-member.ts';

const transactions = buildTxns(1, 1, 6);

/** Seals a snapshot without the marker that ends its tree, as in ZooKeeper's test directory `invalidsnap`. */
function encodeBrokenSnapshot(): Buffer {
  const whole = encodeSnapshot(transactions.slice(0, 2));
  const broken = Buffer.concat([whole.subarray(0, -18), whole.subarray(-13)]);
  broken.writeBigInt64BE(adler32(broken.subarray(0, -13)), broken.length - 13);
  return broken;
}

it('inspect and backup fall back from a sealed snapshot whose tree ends early', async () => {
  const member = await createStoppedMember({
    'snapshot.100000001': encodeSnapshot(transactions.slice(0, 1)),
    'snapshot.100000005': encodeBrokenSnapshot(),
    'log.100000001': encodeLog(transactions),
  });
  const { stdout, stderr } = await member.run('inspect');
  expect(stdout + stderr).toContain('snapshot.100000005 is incomplete or corrupt');
  expect(await member.run('backup', '--to', member.archive)).toMatchObject({ exitCode: 0 });
  expect((await member.run('backup', '--list', member.archive)).stdout).toMatch(/^snapshot\.100000001 /m);
});

it('the startup and backup refuse a volume that has no other snapshot', async () => {
  const member = await createStoppedMember({ 'snapshot.100000005': encodeBrokenSnapshot() });
  const { stdout, stderr } = await member.run('check');
  expect(stdout + stderr).toContain('ZK-VOLUME-005');
  expect(await member.run('backup', '--to', member.archive)).toMatchObject({ exitCode: 69 });
});

it.each([
  [['snapshot.100000002'], 78],
  [['snapshot.100000002', 'snapshot.100000004'], 78],
  [['snapshot.100000004'], 0],
])(
  'check tells whether a snapshot with a correct checksum is left (damaged: %j)',
  async (damaged, exitCode) => {
    const intact = encodeSnapshot(transactions.slice(0, 2));
    const flipped = Buffer.from(intact.toString('latin1').replace('xxx', 'xyx'), 'latin1');
    const member = await createStoppedMember({
      'snapshot.100000002': intact,
      ...Object.fromEntries(damaged.map((name) => [name, flipped])),
      'log.100000001': encodeLog(transactions),
    });
    const result = await member.run('check');
    expect(result.exitCode, result.stdout + result.stderr).toBe(exitCode);
    expect((result.stdout + result.stderr).includes('ZK-VOLUME-005')).toBe(exitCode !== 0);
  },
);
