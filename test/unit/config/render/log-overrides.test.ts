import { expect, it } from 'vitest';
import { explainFixedLevels, renderLoggingConfig } from '../../../../src/config/render/logging.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

const QUORUM = 'org.apache.zookeeper.server.quorum';

async function resolve(release = '3.9.6', logging: 'log4j' | 'logback' = 'logback') {
  const machine = createFakeMachine({ variables: { ZK_REPLICAS: '3' }, release, logging });
  const { config } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  if (config === undefined) throw new Error('the default settings are invalid');
  return config;
}

const render = async (overrides: Record<string, string>) =>
  renderLoggingConfig((await resolve()).input, new Map(Object.entries(overrides))).content;

it.each<[string, Record<string, string>, string, string]>([
  [
    'a package includes the loggers that the supervisor reads',
    { [QUORUM]: 'DEBUG' },
    `${QUORUM}.Learner`,
    'DEBUG',
  ],
  ['those loggers are never silenced', { [`${QUORUM}.Learner`]: 'ERROR' }, `${QUORUM}.Learner`, 'WARN'],
  ['the nearest override counts', { ROOT: 'DEBUG', [QUORUM]: 'WARN' }, `${QUORUM}.Learner`, 'WARN'],
  ['Jetty does not log its headers', { org: 'DEBUG' }, 'org.eclipse.jetty', 'INFO'],
  ['probes stay out of the log', { ROOT: 'DEBUG' }, 'org.apache.zookeeper.server.NIOServerCnxn', 'WARN'],
])('with log-level, %s', async (_, overrides, logger, level) => {
  expect(await render(overrides)).toContain(`<logger name="${logger}" level="${level}"`);
});

it('the server waits for no reader of the log while a level is changed, and drops no line afterwards', async () => {
  expect(await render({ ROOT: 'DEBUG' })).toMatch(
    /<neverBlock>true.*<root level="DEBUG">\s*<appender-ref ref="QUEUE"/s,
  );
  expect(await render({})).not.toContain('QUEUE');
});

it('only Logback can change its levels', async () => {
  const [current, old] = [await resolve(), await resolve('3.4.14', 'log4j')];
  expect(explainFixedLevels(current.input, current.plan.java.args)).toBeUndefined();
  expect(explainFixedLevels(old.input, old.plan.java.args)).toMatch(/Log4j 1.*ZK_LOG_LEVEL/);
});
