import { expect, it, onTestFinished } from 'vitest';
import { read, write } from '../../support/local-ensemble/member-actions.ts';
import { canCreateMountNamespace, mountOnlyDataDir } from '../../support/migration/volume-layout.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  restartMemberAndWait,
  startMembers,
} from '../../support/real-members.ts';

/** The last commit that wrote transaction logs to the anonymous volume. */
const COMMIT = '46140bbc';

it.skipIf(!canCreateMountNamespace)(
  'a volume of an earlier version keeps its log directory, even before the first write',
  async () => {
    const earlier = mountOnlyDataDir(createEarlierEntrypointLaunch(COMMIT), 'a');
    const ensemble = await startMembers({ size: 1, launch: earlier });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await restartMemberAndWait(member, { launch: mountOnlyDataDir(createEntrypointLaunch(), 'a') });
    await write(member, '/upgraded', 'kept');
    await restartMemberAndWait(member, { launch: mountOnlyDataDir(createEntrypointLaunch(), 'a') });
    expect(await read(member, '/upgraded')).toBe('kept');
  },
);
