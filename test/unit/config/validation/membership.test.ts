import { expect, it } from 'vitest';
import { listFindings } from './resolve-config.ts';

const WARNING = 'warning ZK-ENSEMBLE-001 ZK_REPLICAS';

it.each<[membership: string, committedVoters: number | undefined, expected: string[]]>([
  ['dynamic', 3, []],
  ['dynamic', 4, [WARNING]],
  ['dynamic', undefined, [WARNING]],
  ['static', 3, [WARNING]],
])(
  'ZK_REPLICAS=4 causes a warning about an even number of voters, unless the committed dynamic configuration has an odd number (%s membership, %s voters, expected %j)',
  async (ZK_MEMBERSHIP, committedVoters, expected) => {
    const machine = { countCommittedVoters: () => committedVoters };
    expect(await listFindings({ ZK_REPLICAS: '4', ZK_MEMBERSHIP }, {}, machine)).toEqual(expected);
  },
);
