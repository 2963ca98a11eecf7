import { describe, expect, it } from 'vitest';
import { detectLoggingBackend, findServerJars, sortClassPath } from '../../../src/zookeeper/distribution.ts';
import { isAtLeast, parseZooKeeperVersion } from '../../../src/zookeeper/version.ts';

describe('finding the ZooKeeper server jar', () => {
  it.each([
    ['zookeeper-3.9.3.jar', '3.9.3'],
    ['zookeeper-3.4.13.jar', '3.4.13'],
    ['zookeeper-3.9.6-2.jar', '3.9.6'],
    ['zookeeper.jar', undefined],
  ])('the ZooKeeper version is read from the file name of the server jar (%s gives %s)', (name, release) => {
    expect(findServerJars([`/lib/${name}`])).toEqual([
      { path: `/lib/${name}`, release: release && parseZooKeeperVersion(release) },
    ]);
  });

  it.each([
    'zookeeper-jute-3.9.3.jar',
    'zookeeper-prometheus-metrics-3.9.3.jar',
    'zookeeper-3.9.3-sources.jar',
    'netty.jar',
  ])('another jar is not mistaken for the server jar (case: %s)', (name) => {
    expect(findServerJars([`/lib/${name}`])).toEqual([]);
  });
});

describe('detecting the logging backend', () => {
  it.each<[string, string[]]>([
    ['logback', ['logback-classic-1.2.13.jar', 'slf4j-api-1.7.30.jar']],
    ['logback', ['logback-classic-1.3.15.jar', 'slf4j-api-2.0.13.jar']],
    ['logback', ['logback-classic.jar', 'slf4j-api.jar']],
    ['log4j', ['slf4j-log4j12-1.7.25.jar', 'log4j-1.2.17.jar', 'slf4j-api-1.7.25.jar']],
    ['log4j', ['slf4j-reload4j-1.7.36.jar', 'reload4j-1.2.19.jar', 'slf4j-api-1.7.36.jar']],
  ])(
    'the logging backend is detected from the names of the installed jars (backend %s, jars %j)',
    (backend, names) => {
      expect(detectLoggingBackend(names.map((name) => `/lib/${name}`))).toBe(backend);
    },
  );
});

it('the class path has the same order regardless of the order in which the jars are listed', () => {
  const jars = ['/lib/b.jar', '/lib/zookeeper-3.9.3.jar', '/lib/a.jar', '/lib/slf4j-api-1.7.36.jar'];
  expect(sortClassPath(jars)).toEqual(sortClassPath(jars.toReversed()));
  expect(sortClassPath(jars)[0]).toBe('/lib/slf4j-api-1.7.36.jar');
});

it.each([
  ['3.9.3', '3.5.0'],
  ['3.10.0', '3.9.6'],
  ['3.8', '3.8.5'],
])('version %s satisfies the minimum version %s', (release, bound) => {
  expect(
    isAtLeast(parseZooKeeperVersion(release) as NonNullable<ReturnType<typeof parseZooKeeperVersion>>, bound),
  ).toBe(true);
});

it.each([['3.4.13', '3.5.0']])('version %s does not satisfy the minimum version %s', (release, bound) => {
  expect(
    isAtLeast(parseZooKeeperVersion(release) as NonNullable<ReturnType<typeof parseZooKeeperVersion>>, bound),
  ).toBe(false);
});
