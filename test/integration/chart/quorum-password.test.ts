/** Tests which ensembles get a generated password for SASL between their members. */
import { describe, expect, it } from 'vitest';
import { extractObjects } from '../../../src/manifest/objects/objects.ts';
import { HELM_PATH, type Values } from '../../support/helm.ts';
import { createSecret, deploy, runSafetyCheck } from '../../unit/controller/namespace.ts';
import { readEnvironment, renderPaths } from './rendered.ts';

const SECRET = 'zoo-zookeeper-quorum-password';
const OWN = { 'auth.quorum.enabled': true, 'auth.quorum.user': 'zk', 'auth.quorum.existingSecret': 'mine' };
const JAAS = { jvmFlags: '-Djava.security.auth.login.config=/jaas.conf' };
const QUORUM_TLS = { 'tls.quorum.enabled': true, 'tls.quorum.existingSecret': 'tls' };

const TAKEN_OVER = { ...OWN, 'auth.quorum.existingSecret': SECRET };

const check = async (values: Values, live: unknown[]) => runSafetyCheck(await renderPaths(values), live);
const refuse = async (values: Values, live: unknown[]) => (await check(values, live)).refusal;

describe.skipIf(HELM_PATH === '')("the members' password", () => {
  it('comes from the safety check, and reaches the members with whatever values they get later', async () => {
    expect(await check({}, [])).toEqual({ refusal: '', created: [SECRET] });
    const secret = createSecret(SECRET, { user: 'zk', password: 'random' });
    for (const values of [{}, { ...QUORUM_TLS, extraEnvVarsCM: 'more' }]) {
      const objects = extractObjects(await renderPaths(values));
      expect(objects.filter(({ kind }) => kind === 'Secret')).toEqual([]);
      const live = [
        ...objects,
        ...extractObjects([{ ...secret, metadata: { name: SECRET, namespace: 'default' } }]),
      ];
      expect(readEnvironment(objects, live)).toMatchObject({
        ZK_QUORUM_USER: 'zk',
        ZK_QUORUM_PASSWORD: 'random',
        QUORUM_LOGIN_SOURCE: `default/${SECRET}`,
      });
    }
  });

  it.each<Values>([
    { 'auth.quorum.generatePassword': false },
    OWN,
    JAAS,
    QUORUM_TLS,
    { extraConfig: 'fips-mode=true' },
    { extraEnvVars: [{ name: 'ZOO_FIPS_MODE', value: 'yes' }] },
    { extraEnvVars: [{ name: 'ZK_ENSEMBLE', value: 'a;b;c' }] },
    { extraEnvVarsSecret: 'mine' },
  ])('is not generated with %j', async (values) => {
    expect(await check(values, [])).toEqual({ refusal: '', created: [] });
  });

  it('is not taken from a leftover Secret by members that run without it, or whose values were forgotten', async () => {
    for (const values of [{ 'auth.quorum.generatePassword': false }, OWN]) {
      const live = [...deploy(await renderPaths(values)), createSecret(SECRET)];
      expect(await refuse({}, live)).toMatch(/--reuse-values.*Delete that Secret/s);
      expect(await refuse(values, live)).toBe('');
    }
  });

  it('can be dropped from a single member, unless others join it in the same upgrade', async () => {
    const live = deploy(await renderPaths({ replicaCount: 1 }), SECRET);
    const drop = (replicaCount: number) =>
      refuse({ replicaCount, 'auth.quorum.generatePassword': false }, live);
    expect([await drop(1), await drop(3)]).toEqual(['', expect.stringContaining('could not rejoin')]);
  });

  it('cannot be dropped while the members use it, but can be taken over and handed back', async () => {
    const live = deploy(await renderPaths({}), SECRET);
    for (const values of [{ ...TAKEN_OVER, 'auth.quorum.mode': 'accept' }, OWN, JAAS])
      expect(await refuse(values, live)).toContain(`existingSecret: ${SECRET}`);
    expect(await refuse(TAKEN_OVER, live)).toBe('');
    const takenOver = deploy(await renderPaths(TAKEN_OVER), SECRET);
    expect(await refuse({}, takenOver)).toBe('');
    expect(await refuse({ 'auth.quorum.generatePassword': false }, takenOver)).toContain(
      'auth.quorum.enabled',
    );
  });
});
