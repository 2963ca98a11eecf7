import { describe, expect, it } from 'vitest';
import { type Manifest, packArchive } from '../../../../src/backup/archive.ts';
import { type Catalog, parseCatalog } from '../../../../src/backup/job/catalog.ts';
import {
  findDiscontinuity,
  findDiscontinuityOnMember,
  isSameOwner,
} from '../../../../src/backup/job/lineage.ts';
import {
  chooseFinalName,
  listAbandonedUploads,
  listExpired,
  selectLatest,
  traceCurrentArchives,
} from '../../../../src/backup/job/retention.ts';
import type { History } from '../../../../src/storage/history.ts';

const time = (day: number) => new Date(Date.UTC(2026, 0, day)).toISOString();
const name = (day: number) => `zk-2026-01-0${day}T000000Z.tar`;
const history = (origin: History['origin'], day: number) => ({
  history: { id: String(day).repeat(16), origin, since: time(day) },
});
const inNamespace = (namespace: string) => ({
  ensemble: { name: 'zk', domain: `zk-headless.${namespace}.svc.cluster.local` },
  members: [`1=zk-0.zk-headless.${namespace}.svc.cluster.local:2888:3888`],
});
const named = (namespace: string) => ({ ...inNamespace(namespace), ensemble: { name: 'zk', domain: null } });

function backup(day: number, zxid: string, overrides: Partial<Manifest> = {}): Manifest {
  return {
    format: 1,
    ...inNamespace('shop'),
    member: 'zk-0',
    zookeeper: '3.9.6',
    epoch: Number(BigInt(`0x${zxid}`) >> 32n),
    first: { zxid: '0', time: time(0) },
    last: { zxid, time: time(day) },
    takenAt: time(day),
    isCommitted: true,
    files: [],
    ...overrides,
  };
}

/** Builds a catalog as job.sh does. A null content is a file that cannot be read. */
function catalogOf(files: Readonly<Record<string, Manifest | string | null>>): Catalog {
  const lines = Object.entries(files).map(([file, content]) => {
    if (content === null) return `${file} -`;
    const bytes =
      typeof content === 'string' ? Buffer.from(content) : Buffer.concat([...packArchive(content, () => [])]);
    return `${file} ${bytes.toString('base64')}`;
  });
  return parseCatalog([...lines, 'end\n'].join('\n')) as Catalog;
}

describe('whether an archive continues the previous one', () => {
  const FIRST = history('empty', 1);
  const RESTORED = history('restore', 2);
  const BEGAN_LATER = { first: { zxid: '0', time: time(4) } };

  it.each([
    ['more writes', FIRST, backup(5, '200000009', FIRST)],
    ['an upgrade gave the data an identity', {}, backup(5, '300000001', history('existing', 4))],
    ['a rollback of the image replaced the identity', FIRST, backup(5, '300000001', history('existing', 4))],
    ['the member has no identity yet', FIRST, backup(5, '200000009')],
    ['the stored archive came from a member without the identity', {}, backup(5, '200000009', FIRST)],
    ['a restore, even to a lower zxid', RESTORED, backup(5, '100000001', history('restore', 4))],
    [
      'another restore of the same archive',
      RESTORED,
      backup(5, '100000001', { history: { ...RESTORED.history, since: time(4) } }),
    ],
    ['a restore by an earlier version', {}, backup(5, '7a33100000001', BEGAN_LATER)],
  ])('it does after %s', (_, stored, next) => {
    expect(findDiscontinuity(backup(3, '200000005', stored), next)).toBeUndefined();
  });

  it.each([
    [
      'an emptied ensemble that has overtaken the zxid',
      FIRST,
      backup(5, '900000001', history('empty', 4)),
      false,
    ],
    [
      'the same, if the stored archive has no identity',
      {},
      backup(5, '900000001', history('empty', 4)),
      false,
    ],
    ['the same, if neither has an identity', {}, backup(5, '900000001', BEGAN_LATER), false],
    [
      'an ensemble that was emptied after a restore',
      RESTORED,
      backup(5, '900000001', history('empty', 4)),
      false,
    ],
    ['volumes from before the last restore', RESTORED, backup(5, '900000001', history('restore', 1)), false],
    ['a lower zxid in a restored history', RESTORED, backup(5, '200000004', RESTORED), true],
    ['a lower zxid without an identity', {}, backup(5, '100000009'), true],
  ])('it does not for %s', (_, stored, next, mayBeLagging) => {
    expect(findDiscontinuity(backup(3, '200000005', stored), next)).toMatchObject({ mayBeLagging });
  });

  it.each([
    ['200000004', true, true],
    ['200000005', true, false],
    // The last transactions of a member that was not serving may have been truncated.
    ['200000004', false, false],
  ])(
    'the timeline reveals a rollback without logs (parent: %s, committed: %s)',
    (parent, isCommitted, isRefused) => {
      const timeline = { epochs: [{ epoch: 3, id: '0123abcd', parent }] };
      const next = backup(5, '300000001', { ...FIRST, timeline });
      const discontinuity = findDiscontinuity(backup(3, '200000005', { ...FIRST, isCommitted }), next);
      expect(discontinuity?.mayBeLagging).toBe(isRefused ? false : undefined);
    },
  );

  it('an idle ensemble may name its state after the start of the epoch, or after the last transaction', () => {
    expect(findDiscontinuity(backup(3, '200000000'), backup(4, '100000005', { epoch: 2 }))).toBeUndefined();
    expect(findDiscontinuity(backup(3, '200000000'), backup(4, '100000005'))).toBeDefined();
  });

  it.each([
    [0x200000004n, true],
    [0x200000005n, false],
    [undefined, false],
  ])(
    'the logs reveal a rollback if they had not reached the stored zxid (reached: %s)',
    async (zxid, isRefused) => {
      const [previous, next] = [backup(3, '200000005', FIRST), backup(5, '300000001', FIRST)];
      expect((await findDiscontinuityOnMember(previous, next, async () => zxid)) !== undefined).toBe(
        isRefused,
      );
    },
  );
});

it('ensembles with the same name in different namespaces are different owners, also with ZK_CLUSTER_NAME', () => {
  for (const owner of [inNamespace, named])
    expect([isSameOwner(owner('a'), owner('a')), isSameOwner(owner('a'), owner('b'))]).toEqual([true, false]);
});

it('a truncated catalog is not accepted', () => {
  expect(parseCatalog(`${name(1)} AAAA\n`)).toBeUndefined();
});

describe('retention', () => {
  const expire = (catalog: Catalog, keep: number, next = backup(9, '100000009')) =>
    listExpired(catalog, traceCurrentArchives(catalog, inNamespace('shop')).line, keep, next);

  /** Takes a backup every day, and returns the days whose archives are left. `keep` may depend on the day. */
  function backUpDaily(
    days: number,
    restoreDays: readonly number[],
    keep = (_day: number) => 3,
    knowsHistory = (_day: number) => true,
  ): number[] {
    const files: Record<string, Manifest> = {};
    for (let day = 1; day <= days; day += 1) {
      const restoreDay = restoreDays.findLast((it) => it <= day) ?? 0;
      const epoch = (1 + 500_000 * restoreDay).toString(16);
      const origin = restoreDay === 0 ? 'empty' : 'restore';
      const next = backup(day, `${epoch}${String(day).padStart(8, '0')}`, {
        ...(knowsHistory(day) && {
          history: { id: epoch.padStart(16, '0'), origin, since: time(restoreDay) },
        }),
      });
      for (const expired of expire(catalogOf(files), keep(day), next)) delete files[expired];
      files[`zk-${time(day).slice(0, 10)}T000000Z.tar`] = next;
    }
    return Object.values(files).map(({ last }) => Number(last.zxid.slice(-8)));
  }

  it.each([
    ['survive the first backup', 6, [6], [3, 4, 5, 6]],
    ['stay for 30 days, while later ones expire', 35, [6], [3, 4, 5, 6, 33, 34, 35]],
    ['then expire', 36, [6], [34, 35, 36]],
    ['survive a second restore', 20, [6, 10], [3, 4, 5, 6, 7, 8, 9, 10, 18, 19, 20]],
    ['get no more time from a second restore', 36, [6, 10], [6, 7, 8, 9, 10, 34, 35, 36]],
  ])('the archives from before a restore %s', (_, days, restoreDays, keptDays) => {
    expect(backUpDaily(days, restoreDays)).toEqual(keptDays);
  });

  it('they all survive if the new ensemble keeps fewer archives', () => {
    expect(backUpDaily(9, [6], (day) => (day < 6 ? 30 : 1))).toEqual([1, 2, 3, 4, 5, 6, 9]);
  });

  it.each<[string, (day: number) => boolean]>([
    ['never know their history', () => false],
    ['learn it late', (day) => day > 8],
    ['forget it in a rollback', (day) => day < 8],
  ])('they stay for 30 days if the members %s', (_, knowsHistory) => {
    expect(backUpDaily(35, [6], () => 1, knowsHistory)).toEqual([5, 6, 35]);
    expect(backUpDaily(36, [6], () => 1, knowsHistory)).toEqual([36]);
  });

  it('the storage stays bounded even with a restore every day', () => {
    const everyDay = Array.from({ length: 50 }, (_, index) => index + 1);
    expect(backUpDaily(50, everyDay)).toHaveLength(31);
  });

  it('only the archives in the current history of this ensemble expire', () => {
    const catalog = catalogOf({
      [name(1)]: backup(1, '900000001'),
      [name(2)]: null,
      [name(3)]: 'encrypted'.repeat(100),
      [name(4)]: backup(4, '100000001', inNamespace('other')),
      [name(5)]: backup(5, '100000005'),
      [name(6)]: backup(6, '100000001'),
      [name(7)]: backup(7, '100000009'),
      'zk-2026-01-05T000000Z-00000000.kept': `${name(1)}\n`,
    });
    expect([1, 2, 3].map((keep) => expire(catalog, keep))).toEqual([[name(5), name(7)], [name(5)], []]);
  });

  it('an empty file expires, but does not displace an archive', () => {
    expect(expire(catalogOf({ [name(1)]: '', [name(2)]: backup(2, '5'), [name(3)]: '' }), 2)).toEqual([
      name(1),
    ]);
  });

  it('nothing is decided if the newest file cannot be read', () => {
    expect(() => expire(catalogOf({ [name(1)]: backup(1, '5'), [name(2)]: null }), 1)).toThrow(
      'cannot be read',
    );
  });

  it('uploads of another ensemble are neither deleted nor overwritten', () => {
    const [own, other] = ['aaaaaaaa', 'bbbbbbbb'].map((tag) => `zk-2026-01-01T000000Z-${tag}.tar`) as [
      string,
      string,
    ];
    const alone = { [`${own}.partial`]: backup(1, '5') };
    const shared = catalogOf({ ...alone, [`${other}.partial`]: backup(1, '5', inNamespace('other')) });
    expect(listAbandonedUploads(shared, inNamespace('shop'), Date.parse(time(2)))).toEqual([
      `${own}.partial`,
    ]);
    expect(listAbandonedUploads(shared, inNamespace('shop'), Date.parse(time(1)) + 3_600_000)).toEqual([]);
    expect(chooseFinalName(catalogOf(alone), `${own}.partial`)).toBe(name(1));
    expect(chooseFinalName(shared, `${own}.partial`)).toBe(own);
  });
});

describe('latest', () => {
  it('skips the archives of an emptied ensemble even after it has overtaken the zxid, until a restore', () => {
    const files = {
      [name(1)]: backup(1, '100000050'),
      [name(2)]: backup(2, '0'),
      [name(3)]: backup(3, '200000070', { first: { zxid: '100000060', time: time(3) } }),
    };
    const trace = (more = {}) => traceCurrentArchives(catalogOf({ ...files, ...more }), inNamespace('shop'));
    expect(trace()).toMatchObject({ line: [{ name: name(1) }], hasEnded: true });
    expect(trace({ [name(5)]: backup(5, '300000001', history('restore', 4)) })).toMatchObject({
      line: [{ name: name(1) }, { name: name(5) }],
      hasEnded: false,
    });
  });

  const REAL = { [name(1)]: backup(1, '200000005'), [name(2)]: backup(2, '200000009') };
  const EMPTIED = { [name(3)]: backup(3, '100000001'), [name(4)]: backup(4, '100000002') };
  const KEPT = { 'zk-2026-01-03T000000Z-00000000.kept': `${name(1)}\n${name(2)}\n` };
  const OTHER = { [name(5)]: backup(5, '100000001', inNamespace('other')) };

  it.each([
    ['in a new namespace', REAL, 'new', 2],
    ['before the archives of an emptied ensemble', { ...REAL, ...EMPTIED }, 'shop', 2],
    ['of a confirmed history', { ...REAL, ...EMPTIED, ...KEPT }, 'shop', 4],
    ['if a confirmed history has no archive yet', { ...REAL, ...KEPT }, 'shop', 2],
    ['of its own ensemble', { ...REAL, ...OTHER }, 'shop', 2],
  ])('it selects the newest archive %s', (_, files, namespace, day) => {
    expect(selectLatest(catalogOf(files), inNamespace(namespace)).name).toBe(name(day));
  });

  it.each([
    [{ ...REAL, ...OTHER }, /several ensembles.*05T000000Z.tar of .*other.*02T000000Z.tar of .*shop/],
    [{ ...REAL, [name(3)]: 'encrypted'.repeat(100) }, /origin of zk-2026-01-03/],
  ])('it does not guess (case %#)', (files, message) => {
    expect(() => selectLatest(catalogOf(files), inNamespace('new'))).toThrow(message);
  });
});
