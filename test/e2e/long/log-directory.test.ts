import { expect, it, onTestFinished } from 'vitest';
import { read, stop, write } from '../../support/local-ensemble/member-actions.ts';
import { canCreateMountNamespace, mountOnlyDataDir } from '../../support/migration/volume-layout.ts';
import {
  createEarlierEntrypointLaunch,
  createEntrypointLaunch,
  restartMemberAndWait,
  startMembers,
  waitForServingMembers,
} from '../../support/real-members.ts';

/** The last commit that wrote transaction logs to the anonymous volume. */
const COMMIT = '46140bbc';

it.skipIf(!canCreateMountNamespace)(
  'a volume of an earlier version keeps its log directory, even before the first write, and can be rolled back',
  async () => {
    const earlier = mountOnlyDataDir(createEarlierEntrypointLaunch(COMMIT), 'a');
    const ensemble = await startMembers({ size: 1, launch: earlier });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await restartMemberAndWait(member, { launch: mountOnlyDataDir(createEntrypointLaunch(), 'a') });
    await write(member, '/upgraded', 'kept');
    await restartMemberAndWait(member, { launch: earlier });
    expect(await read(member, '/upgraded')).toBe('kept');
  },
);

it.skipIf(!canCreateMountNamespace)(
  'an earlier version refuses a volume with the logs in the data directory until ZK_DATA_LOG_DIR names it',
  async () => {
    const launch = mountOnlyDataDir(createEntrypointLaunch(), 'a');
    const ensemble = await startMembers({ size: 1, launch });
    onTestFinished(() => ensemble.close());
    const [member] = ensemble.members;
    await write(member, '/new', 'kept');
    await stop(member);
    const earlier = mountOnlyDataDir(createEarlierEntrypointLaunch(COMMIT), 'b');
    expect((await member.run(['start'], { launch: earlier })).stderr).toContain('ZK-VOLUME-013');
    member.start({ launch: earlier, env: { ZK_DATA_LOG_DIR: '/var/lib/zookeeper/data' } });
    await waitForServingMembers(member);
    expect(await read(member, '/new')).toBe('kept');
  },
);
