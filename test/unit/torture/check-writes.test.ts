import { describe, expect, it } from 'vitest';
import { checkWrites } from '../../torture/checker/check-writes.ts';
import type { Znode, ZnodeTree } from '../../torture/checker/tree.ts';
import type { Write, WriteKind, WriteOutcome } from '../../torture/workload/history.ts';

const COUNTER = '/t/counter';

function write(id: string, kind: WriteKind, outcome: WriteOutcome, overrides: Partial<Write> = {}): Write {
  const paths = { plain: [`/t/${id}`], sequential: [`/t/${id}`], multi: [`/t/${id}-a`, `/t/${id}-b`] };
  return { id, kind, outcome, paths: kind === 'increment' ? [COUNTER] : paths[kind], atMs: 1, ...overrides };
}

function node(value: string, version = 0): Znode {
  return { value, version, czxid: '1', mzxid: '1' };
}

function listViolations(writes: readonly Write[], ...trees: Record<string, Znode>[]): string[] {
  const byMember = new Map<string, ZnodeTree>(
    trees.map((tree, index) => [`zk-${index}`, new Map(Object.entries(tree))]),
  );
  return checkWrites({ writes, trees: byMember, counterPath: COUNTER }).map(({ guarantee }) => guarantee);
}

const validWrites: Write[] = [
  write('p', 'plain', 'acknowledged'),
  write('s', 'sequential', 'acknowledged', { createdPath: '/t/s0000000003' }),
  write('m', 'multi', 'acknowledged'),
  write('i', 'increment', 'acknowledged'),
  write('u', 'plain', 'unknown'),
];
const tree = {
  '/t/p': node('p'),
  '/t/s0000000003': node('s'),
  '/t/m-a': node('m'),
  '/t/m-b': node('m'),
  [COUNTER]: node('1', 1),
};

function omitPaths(...paths: string[]): Record<string, Znode> {
  return Object.fromEntries(Object.entries(tree).filter(([path]) => !paths.includes(path)));
}

describe('the fault-injection test’s check for lost writes, on consistent data', () => {
  it('the check passes if all members have identical znode trees that contain every acknowledged write', () =>
    expect(listViolations(validWrites, tree, tree, tree)).toEqual([]));
  it('the check passes if a write was applied although the client got no response', () => {
    const treeWithWrite = { ...tree, '/t/u': node('u') };
    expect(listViolations(validWrites, treeWithWrite, treeWithWrite)).toEqual([]);
  });
  it('the check passes if a counter increment was applied although the client got no response', () => {
    const writes = [...validWrites, write('j', 'increment', 'unknown')];
    expect(listViolations(writes, { ...tree, [COUNTER]: node('2', 2) })).toEqual([]);
  });
  it('the check accepts a sequential znode with any sequence number if the client never got a response to its create request', () => {
    const writes = [...validWrites, write('q', 'sequential', 'unknown')];
    expect(listViolations(writes, { ...tree, '/t/q0000000007': node('q') })).toEqual([]);
  });
});

describe('the fault-injection test’s check for lost writes, on inconsistent data', () => {
  it.each<[string, Record<string, Znode>, string[]]>([
    ['a lost znode', omitPaths('/t/p'), ['lost write']],
    ['a znode with the wrong value', { ...tree, '/t/p': node('u') }, ['lost write', 'unexpected znode']],
    ['a lost sequential znode', omitPaths('/t/s0000000003'), ['lost write']],
    ['an acknowledged transaction that was partly applied', omitPaths('/t/m-b'), ['lost write']],
    ['a znode that no client created', { ...tree, '/t/x': node('x') }, ['unexpected znode']],
    ['a counter that is too low', { ...tree, [COUNTER]: node('0', 0) }, ['wrong counter']],
    [
      'a counter whose version differs from its value',
      { ...tree, [COUNTER]: node('1', 2) },
      ['wrong counter'],
    ],
    ['a missing counter', omitPaths(COUNTER), ['wrong counter']],
  ])(
    'the check reports a violation if the znodes do not match the acknowledged writes (case: %s)',
    (_, wrong, expected) => expect(listViolations(validWrites, wrong)).toEqual(expected),
  );

  it('the check reports a multi-operation transaction that was only partly applied, even if it was never acknowledged', () => {
    expect(listViolations([write('h', 'multi', 'unknown')], { '/t/h-a': node('h') })).toEqual([
      'partial transaction',
    ]);
  });
  it('the check reports a znode that exists although ZooKeeper rejected its creation', () => {
    expect(listViolations([write('r', 'plain', 'refused')], { '/t/r': node('r') })).toEqual([
      'unexpected znode',
    ]);
  });
  it('the check reports a member that lacks a znode that the others have', () => {
    expect(listViolations(validWrites, tree, omitPaths('/t/p'))).toEqual(['lost write', 'different trees']);
  });
  it('the check reports a znode whose czxid differs between members', () => {
    expect(listViolations(validWrites, tree, { ...tree, '/t/p': { ...node('p'), czxid: '2' } })).toEqual([
      'different trees',
    ]);
  });
});
