import type { Write } from '../workload/history.ts';
import { digestTree, type ZnodeTree } from './tree.ts';
import type { Violation } from './violation.ts';

/** When members have different znodes, the error message lists at most this many paths. */
const MAX_LISTED_PATHS = 5;

/**
 * The writes that clients sent, and the znodes that were read back from each member, keyed by member name.
 */
export interface WriteCheckInput {
  readonly writes: readonly Write[];
  readonly trees: ReadonlyMap<string, ZnodeTree>;
  readonly counterPath: string;
}

/**
 * Checks that each member's znodes match the recorded writes, and that all members have the same znodes.
 * Returns the violations.
 */
export function checkWrites({ writes, trees, counterPath }: WriteCheckInput): Violation[] {
  const violations = [...trees].flatMap(([member, tree]) => [
    ...findLostWrites(writes, tree, member),
    ...findUnexpectedZnodes(writes, tree, { member, counterPath }),
    ...checkCounter(writes, tree, { member, counterPath }),
  ]);
  return [...violations, ...compareTrees(trees)];
}

export function findLostWrites(writes: readonly Write[], tree: ZnodeTree, memberName: string): Violation[] {
  return writes.flatMap((write): Violation[] => {
    if (write.kind === 'increment') return [];
    const missingPaths = listCreatedPaths(write).filter((path) => tree.get(path)?.value !== write.id);
    if (write.outcome === 'acknowledged' && missingPaths.length > 0)
      return [
        {
          guarantee: 'lost write',
          text: `${memberName} is missing ${missingPaths.join(' and ')} of write ${write.id}, which was acknowledged at ${write.atMs}`,
        },
      ];
    if (write.kind === 'multi' && missingPaths.length === 1)
      return [
        {
          guarantee: 'partial transaction',
          text: `${memberName} has applied a transaction without ${missingPaths[0]} for ${write.id}`,
        },
      ];
    return [];
  });
}

/** Returns the paths that a write created. The server chooses the path of a sequential znode. */
function listCreatedPaths({ createdPath, paths }: Write): readonly string[] {
  return createdPath === undefined ? paths : [createdPath];
}

interface MemberContext {
  readonly member: string;
  readonly counterPath: string;
}

function findUnexpectedZnodes(
  writes: readonly Write[],
  tree: ZnodeTree,
  { member, counterPath }: MemberContext,
): Violation[] {
  const writesById = new Map(writes.map((write) => [write.id, write]));
  return [...tree].flatMap(([path, { value }]): Violation[] => {
    if (path === counterPath) return [];
    const write = writesById.get(value);
    if (write !== undefined && write.outcome !== 'refused' && couldHaveCreated(write, path)) return [];
    const reason = write === undefined ? 'no client sent that value' : `${value} was ${write.outcome}`;
    return [
      { guarantee: 'unexpected znode', text: `${member} has ${path} with the value ${value}, but ${reason}` },
    ];
  });
}

function couldHaveCreated({ kind, createdPath, paths }: Write, path: string): boolean {
  if (kind !== 'sequential') return paths.includes(path);
  if (createdPath !== undefined) return path === createdPath;
  const [sequentialPrefix = ''] = paths;
  return path.startsWith(sequentialPrefix) && /^\d{10}$/.test(path.slice(sequentialPrefix.length));
}

function checkCounter(
  writes: readonly Write[],
  tree: ZnodeTree,
  { member, counterPath }: MemberContext,
): Violation[] {
  const incrementWrites = writes.filter(({ kind }) => kind === 'increment');
  const counterZnode = tree.get(counterPath);
  const countIncrements = (outcomes: readonly string[]) =>
    incrementWrites.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const minCounterValue = countIncrements(['acknowledged']);
  const maxCounterValue = minCounterValue + countIncrements(['unknown', 'pending']);
  if (counterZnode === undefined && maxCounterValue === 0) return [];
  if (counterZnode === undefined)
    return [{ guarantee: 'wrong counter', text: `${member} has no ${counterPath}` }];
  const counterValue = Number(counterZnode.value);
  if (
    counterValue >= minCounterValue &&
    counterValue <= maxCounterValue &&
    counterValue === counterZnode.version
  )
    return [];
  const text = `${member} has the counter value ${counterZnode.value} at version ${counterZnode.version}, expected a value from ${minCounterValue} to ${maxCounterValue}`;
  return [{ guarantee: 'wrong counter', text }];
}

function compareTrees(trees: ReadonlyMap<string, ZnodeTree>): Violation[] {
  const digests = [...trees].map(([member, tree]) => ({ member, digest: digestTree(tree) }));
  if (new Set(digests.map(({ digest }) => digest)).size <= 1) return [];
  const text = digests.map(({ member, digest }) => `${member} ${digest}`).join(', ');
  return [{ guarantee: 'different trees', text: `${text}; ${describeDifferences(trees)}` }];
}

/** Describes the first few paths that are missing or different on some members. */
function describeDifferences(trees: ReadonlyMap<string, ZnodeTree>): string {
  const allPaths = new Set([...trees.values()].flatMap((tree) => [...tree.keys()]));
  const differingPaths = [...allPaths].filter((path) => {
    const [firstCopy, ...otherCopies] = [...trees.values()].map((tree) => JSON.stringify(tree.get(path)));
    return otherCopies.some((other) => other !== firstCopy);
  });
  const listedDifferences = differingPaths.slice(0, MAX_LISTED_PATHS).map((path) => {
    const czxids = [...trees].map(([member, tree]) => `${member} ${tree.get(path)?.czxid ?? 'missing'}`);
    return `${path} (czxid: ${czxids.join(', ')})`;
  });
  return `${differingPaths.length} paths differ: ${listedDifferences.join('; ')}`;
}
