import { expect, it } from 'vitest';
import { resolveConfig } from '../../../src/config/resolve.ts';
import { MIB } from '../../../src/util/units.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';

const FLAG = '-XX:+UseTransparentHugePages';

async function renderJavaArgs({ snapshotMib = 256, mode = 'always [madvise] never\n', variables = {} }) {
  const files = mode === '' ? {} : { '/sys/kernel/mm/transparent_hugepage/enabled': mode };
  const machine = {
    ...createFakeMachine({ variables: { ZK_REPLICAS: '3', ...variables }, release: '3.9.6', files }),
    estimateSnapshotBytes: () => snapshotMib * MIB,
  };
  const { unvalidatedConfig } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return unvalidatedConfig?.plan.java.args;
}

it.each([{}, { ZK_INIT_LIMIT: '50' }])(
  'the JVM requests huge pages if the snapshot is large and the kernel is in madvise mode (variables: %j)',
  async (variables) => expect(await renderJavaArgs({ variables })).toContain(FLAG),
);

it.each([
  ['the snapshot is smaller than 256 MiB', { snapshotMib: 255 }],
  ['the kernel has huge pages disabled', { mode: 'always madvise [never]\n' }],
  ['the kernel always uses huge pages', { mode: '[always] madvise never\n' }],
  ['the system has no transparent huge pages', { mode: '' }],
  ['the user has disabled them', { variables: { JAVA_TOOL_OPTIONS: '-XX:-UseTransparentHugePages' } }],
  ['the user has chosen explicit large pages', { variables: { JVMFLAGS: '-XX:+UseLargePages' } }],
])('the JVM does not request transparent huge pages if %s', async (_, options) => {
  const args = await renderJavaArgs(options);
  expect(args).toContain('-cp');
  expect(args).not.toContain(FLAG);
});
