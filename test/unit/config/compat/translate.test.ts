import { describe, expect, it } from 'vitest';
import { isOtherImageSecret, listOtherImageVariables } from '../../../../src/config/compat/detect.ts';
import { explainSettings } from '../../../../src/config/render/masked-plan.ts';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { ResolveOptions } from '../../../../src/config/sources.ts';
import { buildJvmEnvironment } from '../../../../src/supervisor/jvm/launch.ts';
import { createFakeMachine, type MachineDescription } from '../../../support/fake-machine.ts';
import { imageVariables } from './environments.ts';

type Image = NonNullable<ResolveOptions['from']>;

const resolveFor = (description: MachineDescription, from?: Image) =>
  resolveConfig(createFakeMachine({ release: '3.9.6', ...description }), {
    versionAssumption: { kind: 'nothing' },
    ...(from ? { from } : {}),
  });

/**
 * Variables of each third-party image that produce no zoo.cfg entry. zk-entrypoint either translates them into
 * another setting, such as the heap size, or ignores them with a warning.
 */
const NON_ZOO_CFG_VARIABLES: Readonly<Record<Image, readonly string[]>> = {
  bitnami: ['ZOO_SERVER_ID', 'ZOO_HEAP_SIZE', 'ZOO_LOG_LEVEL', 'ZOO_DATA_DIR'],
  'docker-library': ['ZOO_MY_ID', 'ZOO_LOG_DIR', 'ZOO_PORT', 'ZOO_LOG4J_PROP'],
  confluent: ['ZOOKEEPER_SERVER_ID', 'KAFKA_OPTS', 'KAFKA_JMX_PORT', 'KAFKA_JMX_OPTS', 'ZOOKEEPER_DATA_DIR'],
};

/** Bitnami's boolean variables that must be enabled for the related variables to take effect. */
const FEATURE_FLAGS = {
  ZOO_ENABLE_ADMIN_SERVER: 'yes',
  ZOO_ENABLE_PROMETHEUS_METRICS: 'yes',
  ZOO_TLS_CLIENT_ENABLE: 'yes',
  ZOO_TLS_QUORUM_ENABLE: 'yes',
};

const names = (Object.keys(imageVariables) as Image[]).flatMap((image) =>
  [...imageVariables[image], ...NON_ZOO_CFG_VARIABLES[image]].map((name) => [image, name] as const),
);

describe('environment variables of third-party ZooKeeper images', () => {
  it.each(names)(
    'no variable is silently ignored, and its _FILE variant has the same effect (image %s, variable %s)',
    async (image, name) => {
      // Confluent's image passes booleans to ZooKeeper unchanged, and ZooKeeper reads `yes` as false. The Confluent
      // variables therefore need `true`.
      const value = name.includes('ENABLE') ? (image === 'confluent' ? 'true' : 'yes') : '2345';
      const resolveWith = async ({ variables: more, ...files }: MachineDescription) => {
        const featureFlags = image === 'bitnami' ? { ...FEATURE_FLAGS, [name]: '' } : {};
        const { settings, findings } = await resolveFor(
          { variables: { ...featureFlags, ...more }, ...files },
          image,
        );
        return [
          settings,
          findings.map(({ code, subject }) => `${code} ${subject.replace(`${name}_FILE`, name)}`),
        ];
      };
      const direct = await resolveWith({ variables: { [name]: value } });
      const path = '/run/secrets/value';
      expect(direct).not.toEqual(await resolveWith({ variables: {} }));
      // Bitnami's ZOO_CFG_* variables have no _FILE variant, so skip the _FILE comparison for them.
      if (name.startsWith('ZOO_CFG_')) return;
      expect(direct).toEqual(
        await resolveWith({ variables: { [`${name}_FILE`]: path }, files: { [path]: `${value}\n` } }),
      );
    },
  );

  it('with `--from bitnami`, the official image’s ZOO_MY_ID is ignored and causes a warning', async () => {
    const given = { variables: { ZOO_MY_ID: '1', ZOO_SERVER_ID: '2' } };
    const { settings, findings } = await resolveFor(given, 'bitnami');
    expect(settings.myid).toBe(2);
    expect(findings).toContainEqual(
      expect.objectContaining({ code: 'ZK-DIALECT-005', subject: 'ZOO_MY_ID' }),
    );
  });

  it('`render --explain` and error messages name the original third-party variable that a setting came from', async () => {
    const withTickTime = (tick: string) => ({ variables: { ZOO_SERVER_ID: '1', ZOO_TICK_TIME: tick } });
    const row = explainSettings(await resolveFor(withTickTime('2500'))).find(
      ({ setting }) => setting === 'ZK_TICK_TIME',
    );
    expect(row).toMatchObject({ value: '2500', from: 'ZOO_TICK_TIME (Bitnami image)' });
    const { findings } = await resolveFor(withTickTime('2s'));
    expect(findings.find(({ subject }) => subject === 'ZK_TICK_TIME')?.problem).toContain('ZOO_TICK_TIME');
  });

  it('ZK_* settings, unrelated variables and blank variables are not treated as variables of a third-party image', () => {
    expect(
      listOtherImageVariables({ ZK_REPLICAS: '3', PATH: '/bin', ZOOCFGDIR: '/conf', ZOO_MY_ID: ' ' }),
    ).toEqual([]);
  });
});

describe('Bitnami’s authentication variables', () => {
  it('Bitnami’s user and password lists are translated into the settings for client and quorum authentication', async () => {
    const { settings, findings } = await resolveFor({
      variables: {
        ZOO_ENABLE_AUTH: 'yes',
        ZOO_SERVER_USERS: 'alice;bob',
        ZOO_SERVER_PASSWORDS: 'of-clients-1, of-clients-2',
        ZOO_ENABLE_QUORUM_AUTH: '1',
        ZOO_QUORUM_LEARNER_USER: 'zk',
        ZOO_QUORUM_LEARNER_PASSWORD: 'of-members-1',
        ZOO_QUORUM_SERVER_USERS: 'zk zk2',
        ZOO_QUORUM_SERVER_PASSWORDS: 'of-members-1 of-members-2',
      },
    });
    expect(settings).toMatchObject({
      clientLogin: 'require',
      clientUsers: [
        { name: 'alice', password: 'of-clients-1' },
        { name: 'bob', password: 'of-clients-2' },
      ],
      quorumLogin: 'require',
      quorumUser: 'zk',
      quorumPassword: 'of-members-1',
      quorumUsers: [
        { name: 'zk', password: 'of-members-1' },
        { name: 'zk2', password: 'of-members-2' },
      ],
    });
    expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
  });
});

// A separate integration test checks that no zk-entrypoint command prints the values of these password variables.
describe('a password variable of a third-party ZooKeeper image', () => {
  it('password variables are removed from the environment of the JVM', () => {
    const given = {
      ZOO_TLS_QUORUM_KEYSTORE_PASSWORD: 'hunter2',
      ZOO_SERVER_PASSWORDS: 'hunter2',
      PATH: '/bin',
    };
    expect(JSON.stringify(buildJvmEnvironment(given))).not.toContain('hunter2');
  });

  it('every third-party variable with PASSWORD in its name is treated as a secret', () => {
    const secrets = names.map(([, name]) => name).filter((name) => name.includes('PASSWORD'));
    expect(secrets.length).toBeGreaterThan(3);
    expect(secrets.filter((name) => !isOtherImageSecret(name))).toEqual([]);
  });
});
