/** The rules of the safety check, on the chart's default objects. test/integration/chart runs them with other values. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ChartDeclaration } from '../../../src/controller/checks/declaration.ts';
import { parseDeclaration } from '../../../src/controller/hooks/compare.ts';
import { applyChanges, type Change, CONTAINER, POD, parseYamlDocuments } from '../manifest/manifests.ts';
import {
  changePods,
  createSecret,
  deploy,
  orphan,
  readDeclaration,
  runSafetyCheck,
  without,
} from './namespace.ts';

const CHART = parseYamlDocuments(
  readFileSync(new URL('../../fixtures/chart/sets/default/objects.yaml', import.meta.url), 'utf8'),
);
const DEFAULTS = readDeclaration(CHART);
const NAME = 'zoo-zookeeper';
const RENAMED = JSON.parse(JSON.stringify(CHART).replaceAll(NAME, 'other'));
const SECRET = `${NAME}-quorum-password`;
const POLICY = `NetworkPolicy/${NAME}`;
const CLIENT_SOURCES = `${POLICY} spec.ingress[2].from`;

type Wanted = Partial<ChartDeclaration>;

const running = (...changes: Change[]) => deploy(applyChanges(CHART, ...changes));
const withVariables = (variables: object): Change => [
  `${CONTAINER}.env`,
  Object.entries(variables).map(([name, value]) => ({ name, value })),
];
const run = (live: unknown[], wanted: Wanted = {}) =>
  runSafetyCheck(CHART, live, { wanted: { ...DEFAULTS, ...wanted } });
const refuse = async (live: unknown[], wanted?: Wanted) => (await run(live, wanted)).refusal;
const network = (fields: object): Wanted => ({ network: { ...DEFAULTS.network, ...fields } });
const password = (fields: object): Wanted => ({ password: { ...DEFAULTS.password, ...fields } });
const stop = (live: unknown[]) => changePods(live, () => ({ status: { phase: 'Pending' } }));

it('accepts the values that the ensemble runs with', async () => {
  for (const live of [running(), orphan(running()), stop(running()), deploy(CHART, SECRET)])
    expect(await run(live)).toEqual({ refusal: '', created: [] });
});

describe.each([
  ['with its StatefulSet', (live: unknown[]) => live],
  ['after --cascade=orphan', orphan],
  ['while the members are down', stop],
])('an upgrade that forgets its values, %s', (_, change) => {
  it.each<[Record<string, string>, string]>([
    [{ ZK_CLIENT_TLS: 'both' }, 'tls.client.enabled'],
    [{ ZK_CLIENT_TLS: 'tls' }, 'service.disableBaseClientPort'],
    [{ ZK_CLIENT_TLS: 'both', ZK_CLIENT_CERTIFICATES: 'need' }, 'tls.client.auth'],
    [{ ZK_EXTRA_CONFIG: 'secureClientPort=3181\nssl.clientAuth=need\n' }, 'tls.client.auth'],
    [{ ZK_CLIENT_LOGIN: 'accept' }, 'auth.client.enabled'],
    [{ ZK_CLIENT_LOGIN: 'require' }, 'auth.client.required'],
    [{ ZK_CLIENT_USERS: '' }, 'auth.client.required'],
    [{ ZK_EXTRA_CONFIG: 'sessionRequireClientSASLAuth=true' }, 'auth.client.required'],
    [{ ZOO_ENABLE_AUTH: 'yes' }, 'auth.client.enabled'],
    [{ ZK_QUORUM_TLS: 'tls' }, 'tls.quorum.enabled'],
    [{ ZK_EXTRA_CONFIG: 'sslQuorum=true\n' }, 'tls.quorum.enabled'],
    [{ ZK_QUORUM_LOGIN: 'both', ZK_QUORUM_USER: 'mine' }, 'auth.quorum.enabled'],
  ])('does not drop %j', async (variables, value) => {
    const live = change(running(withVariables(variables)));
    expect(await refuse(live, { valuePrefix: 'zk.' })).toMatch(
      new RegExp(`\\(zk\\.${value}\\).*--reuse-values.*zk\\.allowSecurityDowngrade=true`, 's'),
    );
    expect(await refuse(live, { allowSecurityDowngrade: true })).toBe('');
    expect(await refuse(live, { variables })).toBe('');
  });

  it.each([{ ZK_QUORUM_TLS: 'accept' }, { ZK_QUORUM_LOGIN: 'accept' }, { ZK_CLIENT_CERTIFICATES: 'need' }])(
    'may drop %j, which protects nothing',
    async (variables) => expect(await refuse(change(running(withVariables(variables))))).toBe(''),
  );

  it("does not reopen a key store's plaintext port", async () => {
    const variables = { ZK_EXTRA_CONFIG: 'secureClientPort=3181' };
    const hidden: Change = [`Service/${NAME} spec.ports`, [{ targetPort: 'tls' }]];
    const live = change(running(withVariables(variables), hidden));
    expect(await refuse(live, { variables })).toContain('(service.disableBaseClientPort)');
    expect(await refuse(live, { variables, ...network({ ports: { tls: 3181 } }) })).toBe('');
    expect(await refuse(change(running(withVariables(variables))), { variables })).toBe('');
  });

  it('does not drop a limit on who may connect', async () => {
    const labeled = change(running([CLIENT_SOURCES, [{ podSelector: { matchLabels: { a: 'b' } } }]]));
    expect(await refuse(labeled)).toContain('(networkPolicy.allowExternal)');
    for (const allowExternal of ['true', 'namespace'])
      expect(await refuse(labeled, network({ allowExternal }))).toBe('');
    expect(await refuse(labeled, network({ ingress: null }))).toBe('');
    expect(
      await refuse(change(running([`${POLICY} spec.ingress[1].from`, [{ podSelector: {} }]]))),
    ).toContain('(networkPolicy.healthFrom)');
    const spec = { type: 'LoadBalancer', loadBalancerSourceRanges: ['192.0.2.0/24'] };
    const ranged = change(running([`Service/${NAME} spec`, spec]));
    const balancer = (fields: object) =>
      network({ loadBalancers: [{ metadata: { name: NAME }, spec: fields }] });
    expect(await refuse(ranged, balancer({}))).toContain('SourceRanges)');
    expect(await refuse(ranged, balancer(spec))).toBe('');
    expect(await refuse(ranged)).toBe('');
  });

  it('does not take a volume from the members', async () => {
    const live = change(
      running(['StatefulSet spec.volumeClaimTemplates[1]', { metadata: { name: 'data-log' } }]),
    );
    expect(await refuse(live)).toContain('persistence.dataLogDir.enabled: true');
    const storage = { ...DEFAULTS.storage, enabled: false };
    expect(await refuse(change(running()), { storage })).toContain('persistence.enabled: true');
  });

  it('does not rename the members', async () => {
    const live = change(running());
    expect(await runSafetyCheck(RENAMED, live)).toEqual({
      refusal: expect.stringContaining(`set fullnameOverride=${NAME}.`),
      created: [],
    });
    const wanted = { ...readDeclaration(RENAMED), release: 'other' };
    expect((await runSafetyCheck(RENAMED, live, { wanted })).refusal).toBe('');
  });
});

describe('a port that is open to other namespaces', () => {
  const OPEN: Change = [CLIENT_SOURCES, undefined];
  const policy = (ingress: object[], podSelector = {}) => ({
    kind: 'NetworkPolicy',
    metadata: { name: 'mine' },
    spec: { podSelector, policyTypes: ['Ingress'], ingress },
  });
  const withoutPolicy = without(running(), 'NetworkPolicy');

  it.each<[string, unknown[]]>([
    ['a rule without sources', running(OPEN)],
    ['the same after --cascade=orphan', orphan(running(OPEN))],
    [
      'a rule for its number',
      running([`${POLICY} spec.ingress`, [{ ports: [{ port: 2181 }, { port: 8090 }] }]]),
    ],
    ['a range', running([`${POLICY} spec.ingress`, [{ ports: [{ port: 2000, endPort: 9000 }] }]])],
    [
      'a rule for some namespaces',
      running([`${CLIENT_SOURCES}[1]`, { namespaceSelector: { matchLabels: { a: 'b' } } }]),
    ],
    ['no policy', withoutPolicy],
    ['only a policy for other pods', [...withoutPolicy, policy([], { matchLabels: { a: 'b' } })]],
  ])('by %s closes only if a value asks for that', async (_, live) => {
    expect(await refuse(live)).toMatch(/port 2181.*allowExternal=true.*allowExternal=namespace/s);
    expect(await refuse(live, { allowSecurityDowngrade: true })).toContain('cut them off');
    expect(await refuse(live, network({ allowExternal: 'namespace' }))).toBe('');
    expect(await refuse(live, network({ ingress: [{}] })).then((text) => /cut them off/.test(text))).toBe(
      false,
    );
  });

  it('stays open through a policy of the user', async () => {
    expect(await refuse([...running(OPEN), policy([{ ports: [{ port: 2181 }] }])])).toBe('');
  });

  it('is not one that a policy of the user has closed', async () => {
    const closed = policy([{ from: [{ podSelector: {} }] }, { ports: [{ port: 8090 }] }]);
    expect(await refuse([...withoutPolicy, closed])).toBe('');
  });

  it('may result from credentials, unless a value has limited it to the namespace', async () => {
    const opened = network({ ingress: [{ ports: [{ port: 'client' }, { port: 'health' }] }] });
    expect(await refuse(running(), opened)).toBe('');
    const limited = running([`${POLICY} metadata.annotations[zk-entrypoint/allow-external]`, 'namespace']);
    expect(await refuse(limited, opened)).toContain('(networkPolicy.allowExternal)');
    expect(await refuse(limited)).toBe('');
  });
});

describe("the members' password", () => {
  const uninstalled = without(running(), 'StatefulSet', 'NetworkPolicy');
  const terminating = changePods(orphan(uninstalled), ({ metadata }) => ({
    metadata: { ...metadata, deletionTimestamp: '2026-01-31T03:00:00Z' },
  }));

  it.each<[string, unknown[], Wanted, boolean]>([
    ['an empty namespace', [], {}, true],
    ['the pods of an uninstalled release', uninstalled, {}, true],
    ['pods that are terminating', terminating, {}, true],
    ['the Secret of an earlier installation', [createSecret(SECRET)], {}, false],
    ['values that need none', [], password({ isGenerated: false }), false],
    ['a StatefulSet without pods', without(running(), 'Pod'), {}, false],
    ['pods without a StatefulSet', orphan(running()), {}, false],
  ])('beside %s is created: %s', async (_, live, wanted, isCreated) => {
    expect(await run(live, wanted)).toEqual({ refusal: '', created: isCreated ? [SECRET] : [] });
  });

  it.each(
    [deploy(CHART, SECRET), orphan(deploy(CHART, SECRET)), stop(deploy(CHART, SECRET))].map((live) => [live]),
  )('cannot be dropped while the members use it, but can be taken over (%#)', async (live) => {
    const own = (existingSecret: string, ZK_QUORUM_LOGIN: string) => ({
      ...password({ isRead: false, existingSecret, user: 'zk' }),
      variables: { ZK_QUORUM_LOGIN },
    });
    for (const wanted of [password({ isRead: false }), own('other', 'require'), own(SECRET, 'accept')])
      expect(await refuse(live, wanted)).toContain(`existingSecret: ${SECRET}`);
    expect(await refuse(live, own(SECRET, 'both'))).toBe('');
  });

  it('stops an upgrade if its Secret is lost, unless no member has it any longer', async () => {
    const live = without(deploy(CHART, SECRET), 'Secret');
    expect(await run(live)).toEqual({
      refusal: expect.stringMatching(
        `exec ${NAME}-0 .*printenv ZK_QUORUM_PASSWORD.* secret generic ${SECRET} `,
      ),
      created: [],
    });
    expect(await run(stop(live))).toEqual({ refusal: '', created: [] });
  });

  it('is not taken from a Secret that the members have started without', async () => {
    const live = [...running(), createSecret(SECRET)];
    expect(await refuse(live)).toContain('Delete that Secret');
    expect(await refuse(live, password({ isRead: false }))).toBe('');
  });
});

describe('the fields of the StatefulSet', () => {
  const immutable = (values: object): Wanted => ({ immutable: { ...DEFAULTS.immutable, ...values } });

  it('do not change if they are immutable, except after --cascade=orphan', async () => {
    const larger = immutable({ 'persistence.size': '40Gi' });
    expect(await refuse(running(), larger)).toMatch(/persistence.size: "20Gi".*--cascade=orphan/s);
    expect(await refuse(orphan(running()), larger)).toBe('');
    expect(await refuse(running(), immutable({ 'persistence.size': '20480Mi' }))).toBe('');
  });

  it('do not get fewer replicas without a quorum', async () => {
    expect(await refuse(stop(running()), { voters: 1 })).toContain('Keep 3 replicas');
    expect(await refuse(stop(running()), { voters: 5 })).toBe('');
  });

  it('do not undo `kubectl zk scale` without managed upgrades', async () => {
    const scaled = (spec: object) =>
      running([
        'StatefulSet metadata.managedFields',
        [{ manager: 'helm', operation: 'Apply', fieldsV1: { 'f:spec': spec } }],
      ]);
    expect(await refuse(scaled({}), { isManaged: false, voters: 2 })).toContain('--set replicaCount=3');
    expect(await refuse(scaled({}), { isManaged: false })).toBe('');
    expect(await refuse(scaled({ 'f:replicas': {} }), { isManaged: false, voters: 2 })).toBe('');
  });

  it('do not hand outdated pods to a rolling update', async () => {
    const outdated = running(['StatefulSet status.updateRevision', 'next']);
    expect(await refuse(outdated, { isManaged: false })).toContain('is not complete');
    expect(
      await refuse(outdated, { isManaged: false, updateStrategy: { type: 'OnDelete', partition: 0 } }),
    ).toBe('');
    expect(await refuse(outdated)).toBe('');
  });

  it.each([
    { type: 'OnDelete', partition: 0 },
    { type: 'RollingUpdate', partition: 2 },
  ])('do not hand pods that %j holds back to the controller', async ({ type, partition }) => {
    const strategy: Change = ['StatefulSet spec.updateStrategy', { type: 'RollingUpdate' }];
    const unmanaged = running(strategy, [
      'StatefulSet metadata.annotations[zk-entrypoint/checksum]',
      undefined,
    ]);
    const updateStrategy = { type, partition };
    expect(await refuse(unmanaged, { updateStrategy })).toContain('managedUpgrades.enabled=false');
    expect(await refuse(unmanaged, { updateStrategy, isManaged: false })).toBe('');
    expect(await refuse(unmanaged)).toBe('');
    expect(await refuse(running(), { updateStrategy })).toBe('');
  });

  it("do not hand Bitnami's pods to the controller", async () => {
    const mount: Change = [`${CONTAINER}.volumeMounts`, [{ name: 'data', mountPath: '/bitnami/zookeeper' }]];
    const bitnami = running(mount, [`${CONTAINER}.command`, ['/scripts/setup.sh']]);
    expect(await refuse(bitnami)).toContain('managedUpgrades.enabled=false');
    expect(await refuse(bitnami, { isManaged: false })).toBe('');
    expect(await refuse(running(mount))).toBe('');
  });
});

describe("the members' CA", () => {
  const mounting = (...secrets: string[]) => ({
    name: 'tls-quorum',
    projected: { sources: secrets.map((suffix) => ({ secret: { name: `${NAME}-quorum-tls${suffix}` } })) },
  });
  const STEPS = [mounting(''), mounting('', '-2'), mounting('-2', ''), mounting('-2')];
  /** The StatefulSet has one step, and each pod has its own. */
  function at(declared: number, pods = [declared, declared, declared]) {
    const step: Change = ['StatefulSet metadata.annotations[zk-entrypoint/quorum-ca-step]', String(declared)];
    const steps = pods.values();
    return changePods(running(step, [`${POD}.volumes`, [STEPS[declared]]]), () => ({
      spec: { volumes: [STEPS[steps.next().value ?? 0]] },
    }));
  }
  const role = applyChanges(CHART, [`Role/${NAME}-upgrade rules[6].resourceNames`, []]);
  const go = async (live: unknown[], step: number) =>
    (await runSafetyCheck(role, live, { wanted: { ...DEFAULTS, caSteps: `quorum=${step}` } })).refusal;

  it.each<[string, unknown[], number, string]>([
    ['the next stage', at(0), 1, ''],
    ['the previous stage', at(2), 1, ''],
    ['a skipped stage', at(0), 2, 'skips a stage'],
    ['a skipped stage after --cascade=orphan', orphan(at(0)), 2, 'skips a stage'],
    ['the next stage after --cascade=orphan', orphan(at(0)), 1, ''],
    ['the next stage before every pod has this one', at(1, [0, 1, 1]), 2, 'let it finish'],
    ['the stage that most pods still have', at(2, [0, 0, 2]), 0, ''],
    ['a stage that only one pod has', at(2, [0, 2, 2]), 0, 'skips a stage'],
    ['a stage that one pod has, without a majority', at(2, [0, 1, 2]), 0, 'skips a stage'],
    ['the way back without the old CA', at(3), 2, 'has been deleted'],
    ['the way back with it', [...at(3), createSecret(`${NAME}-quorum-ca`)], 2, ''],
  ])('for %s', async (_, live, step, reason) => {
    expect(await go(live, step)).toEqual(reason === '' ? '' : expect.stringContaining(reason));
  });
});

describe('a check that cannot run', () => {
  it('says how to repair the ensemble without it, which a refusal does not', async () => {
    const forbidden = applyChanges(CHART, [`Role/${NAME}-upgrade rules`, []]);
    expect((await runSafetyCheck(forbidden, running())).refusal).toMatch(/cannot list.*--no-hooks.*Argo CD/s);
    expect((await runSafetyCheck(RENAMED, running())).refusal).not.toContain('--no-hooks');
  });

  it('does not pass a declaration that it cannot read', () => {
    expect(() => parseDeclaration('{"name":"zk"}')).toThrow('of the same release');
  });
});
