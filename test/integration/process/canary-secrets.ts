import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { bitnami } from '../../../src/config/compat/bitnami.ts';
import { confluent } from '../../../src/config/compat/confluent.ts';
import type { ImageProfile } from '../../../src/config/compat/image-profile.ts';
import { officialImage } from '../../../src/config/compat/official-image.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { createTempDirectory } from '../../support/run-program.ts';

/**
 * A random string that is part of every canary (a fake secret that the tests search for to detect leaks). It cannot
 * occur in the output by chance.
 */
export const CANARY_ID = randomBytes(16).toString('hex');

/**
 * Returns a fake secret that contains the name of its setting, so that a leak can be traced. The secret is long
 * enough for ZK_PEER_KEY and has no characters that need escaping.
 */
export function buildCanary(setting: string): string {
  return `mArK${CANARY_ID}-${setting.replaceAll('_', '-')}`;
}

/**
 * For each setting whose value has a required format, a function that builds a valid value around a secret. All
 * other settings use the bare secret as their value.
 */
const SECRET_FORMATS: Readonly<Record<string, (secret: string) => string>> = {
  ZK_EXTRA_CONFIG: (secret) => `my.passwd=${secret}\nssl.trustStore.password=${secret}\nnio.hidden=${secret}`,
  JVMFLAGS: (secret) => `-Dmy.thing=${secret} -Djavax.net.ssl.keyStorePassword=${secret}`,
  SERVER_JVMFLAGS: (secret) => `-Dother.password=${secret}`,
  ZK_QUORUM_USERS: (secret) => `bob:${secret}`,
  ZK_CLIENT_USERS: (secret) => `alice:${secret}`,
  // The digest must be the Base64 encoding of 32 bytes.
  ZK_SUPER_DIGEST: () => `super:${CANARY_ID}AAAAAAAAAAA=`,
};

/** Every setting that is marked as secret, each with a valid value that contains a recognizable fake secret. */
export const SECRET_SETTINGS = settingEntries
  .filter(([, row]) => row.secret)
  .map(([, row]) => {
    const { variable } = row;
    return { variable, row, text: (SECRET_FORMATS[variable] ?? String)(buildCanary(variable)) };
  });

/**
 * Writes a Kubernetes manifest that supplies each secret setting as a literal value, a Secret reference and a
 * mounted file. Returns the path of the manifest.
 */
export function writeManifestWithSecrets(directory: string): string {
  const secrets = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'all' } };
  const stringData = Object.fromEntries(SECRET_SETTINGS.map(({ variable, text }) => [variable, text]));
  const pod = (name: string, env: object[], overrides: object = {}) => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      replicas: 1,
      serviceName: name,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers: [{ name: 'zk', image: 'zk-entrypoint', env, ...overrides }] },
      },
    },
  });
  const values = SECRET_SETTINGS.map(({ variable, text }) => ({ name: variable, value: text }));
  const invalidValues = SECRET_SETTINGS.map(({ variable }) => ({
    name: variable,
    value: `${buildCanary(variable)} \u0007=`,
  }));
  const references = SECRET_SETTINGS.map(({ variable: name }) => ({
    name,
    valueFrom: { secretKeyRef: { name: 'all', key: name } },
  }));
  const files = SECRET_SETTINGS.map(({ variable }) => ({
    name: `${variable}_FILE`,
    value: `/secrets/${variable}`,
  }));
  const otherImageValues = OTHER_IMAGE_SECRET_VARIABLES.map((name) => ({
    name,
    value: buildOtherImageSecret(name),
  }));
  const objects = [
    { ...secrets, stringData },
    pod('plain', values),
    pod('wrong', invalidValues),
    pod('references', references),
    pod('files', files, { volumeMounts: [{ name: 'all', mountPath: '/secrets' }] }),
    pod('foreign', otherImageValues, { image: 'bitnami/zookeeper:3.9' }),
  ];
  const podWithMount = objects[4] as ReturnType<typeof pod>;
  Object.assign(podWithMount.spec.template.spec, {
    volumes: [{ name: 'all', secret: { secretName: 'all' } }],
  });
  // The manifest contains the secrets, so it must be outside the directory that the tests search for leaked
  // secrets.
  const path = join(createTempDirectory(), 'pods.yaml');
  mkdirSync(directory, { recursive: true });
  writeFileSync(path, objects.map((object) => stringify(object)).join('---\n'));
  return path;
}

/**
 * Lists the environment variables of another ZooKeeper image (such as Bitnami's) whose names suggest a secret.
 * ALLOW_* variables are skipped because they are booleans.
 */
function listSecretVariables({ rules, prefix }: ImageProfile): string[] {
  const secretNames = Object.keys(rules).filter((name) =>
    /^(?!ALLOW_).*(PASS|SECRET|TOKEN|OPTS|FLAGS|EXTRA)/.test(name),
  );
  return [...secretNames, ...(prefix === undefined ? [] : [`${prefix}ssl_keyStore_password`])];
}

export const OTHER_IMAGE_SECRET_VARIABLES = [
  ...new Set([bitnami, confluent, officialImage].flatMap(listSecretVariables)),
];

/** Returns a recognizable fake secret in the format that the named variable of another ZooKeeper image expects. */
export function buildOtherImageSecret(name: string): string {
  if (/OPTS|FLAGS/.test(name)) return `-Dmy.password=${buildCanary(name)}`;
  return /EXTRA$/.test(name) ? `my.passwd=${buildCanary(name)}` : buildCanary(name);
}
