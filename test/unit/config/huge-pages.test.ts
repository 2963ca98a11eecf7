import { expect, it } from 'vitest';
import { resolveConfig } from '../../../src/config/resolve.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';

const FLAG = '-XX:+UseTransparentHugePages';

async function renderJavaArgs({ mode = 'always [madvise] never\n', variables = {} }) {
  const files = mode === '' ? {} : { '/sys/kernel/mm/transparent_hugepage/enabled': mode };
  const machine = createFakeMachine({
    variables: { ZK_REPLICAS: '3', ZK_HEAP_SIZE: '1G', ...variables },
    release: '3.9.6',
    files,
  });
  const { unvalidatedConfig } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  return unvalidatedConfig?.plan.java.args;
}

it('the JVM of an empty member requests huge pages if its heap is large and the kernel is in madvise mode', async () => {
  expect(await renderJavaArgs({})).toContain(FLAG);
});

it.each([
  ['the heap is smaller than 1 GiB', { variables: { ZK_HEAP_SIZE: '1023m' } }],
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
