import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../../../src/config/resolve.ts';
import type { TlsStore } from '../../../../../src/config/validation/tls/store-contents.ts';
import type { TlsCertificate } from '../../../../../src/util/certificate.ts';
import { createFakeMachine, type MachineDescription } from '../../../../support/fake-machine.ts';
import { listFindings } from '../resolve-config.ts';

const NETTY = 'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory';
const clientTlsConfig = (path: string) => ['secureClientPort=2281', NETTY, `ssl.keyStore.location=${path}`];
const CLIENT = clientTlsConfig('/tls/key.pem');
const QUORUM = ['sslQuorum=true', 'ssl.quorum.keyStore.location=/tls/key.pem'];
const HOST = 'zk-0.zk-headless.default.svc.cluster.local';

const buildScenario = (lines: readonly string[], overrides: MachineDescription = {}) =>
  [
    { ZK_EXTRA_CONFIG: lines.join('\n'), ZK_CLIENT_ADDRESS: '127.0.0.1' },
    { jars: ['netty-codec-4.1.48.Final.jar'], ...overrides },
  ] as const;

/** Validates a TLS configuration and returns the codes of its errors and warnings, such as `ZK-TLS-002`. */
const listCodes = async (...args: Parameters<typeof buildScenario>) =>
  (await listFindings(...buildScenario(...args))).map((line) => line.split(' ')[1]);

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2030, 0);
/** Returns the date that is the given number of days after the fake current time, NOW_MS. */
const daysFromNow = (days: number) => new Date(NOW_MS + days * DAY_MS).toUTCString();

const certificate = (overrides: Partial<TlsCertificate> = {}): TlsCertificate => ({
  name: 'zk',
  validFrom: daysFromNow(-100),
  validTo: daysFromNow(265),
  names: ['*.zk-headless.default.svc.cluster.local', '10.0.0.1'],
  ...overrides,
});

/** Describes a machine with one key store that contains these certificates. */
const machineWithStore = (
  certificates: readonly Partial<TlsCertificate>[] = [{}],
  overrides: Partial<TlsStore> = {},
): MachineDescription => ({
  stores: { '/tls/key.pem': { certificates: certificates.map(certificate), readAtMs: NOW_MS, ...overrides } },
});
const storeProblem = { problem: 'the file contains something else', remedy: 'replace it' };

describe('invalid TLS configurations', () => {
  it.each<[string, readonly string[], MachineDescription, string]>([
    [
      'port unification without Netty',
      ['client.portUnification=true', CLIENT[2] ?? ''],
      machineWithStore(),
      'ZK-TLS-016',
    ],
    ['no key store location', CLIENT.slice(0, 2), {}, 'ZK-TLS-002'],
    ['a missing key store file', CLIENT, {}, 'ZK-TLS-002'],
    ['no quorum key store', QUORUM.slice(0, 1), {}, 'ZK-TLS-002'],
    ['an unusable key store', CLIENT, machineWithStore([], { problem: storeProblem }), 'ZK-TLS-002'],
    ['a key store named tls.crt', clientTlsConfig('/tls/tls.crt'), {}, 'ZK-TLS-002'],
    ['an unknown store type', [...CLIENT, 'ssl.keyStore.type=PKCS7'], machineWithStore(), 'ZK-TLS-002'],
    ['an expired certificate', CLIENT, machineWithStore([{ validTo: daysFromNow(-1) }]), 'ZK-TLS-003'],
    [
      'a certificate that is not valid yet',
      CLIENT,
      machineWithStore([{ validFrom: daysFromNow(1) }]),
      'ZK-TLS-003',
    ],
    ['a certificate for another host', QUORUM, machineWithStore([{ names: ['zk-client'] }]), 'ZK-TLS-005'],
    [
      'a wildcard for the parent domain',
      QUORUM,
      machineWithStore([{ names: ['*.default.svc.cluster.local'] }]),
      'ZK-TLS-005',
    ],
    ['a missing netty-codec jar', QUORUM, { ...machineWithStore(), jars: [] }, 'ZK-TLS-016'],
    [
      'a certificate that peers would reject',
      QUORUM,
      machineWithStore([{}], { rejection: storeProblem }),
      'ZK-TLS-014',
    ],
  ])(
    'a TLS configuration that cannot work is reported with the matching error code (case: %s)',
    async (_, lines, machine, expected) => {
      expect(await listCodes(lines, machine)).toEqual([expected]);
    },
  );
});

describe('the certificate expiry warning', () => {
  it.each<[string, number, number]>([
    ['13 days before expiry', 365, 13.9],
    ['on the day of expiry', 365, 0.2],
    ['with 9 of 30 days left, when automatic renewal is overdue', 30, 9],
    ['with 2 of 7 days left', 7, 2],
  ])(
    'a certificate that expires soon causes a warning (case: %s)',
    async (_, lifetimeDays, remainingDays) => {
      const times = {
        validFrom: daysFromNow(remainingDays - lifetimeDays),
        validTo: daysFromNow(remainingDays),
      };
      const expected = ['warning ZK-TLS-008 /tls/key.pem'];
      expect(await listFindings(...buildScenario(CLIENT, machineWithStore([times])))).toEqual(expected);
      // The result must be the same if an intermediate CA certificate in the chain has these validity dates.
      expect(await listFindings(...buildScenario(CLIENT, machineWithStore([{}, times])))).toEqual(expected);
    },
  );

  it.each<[string, number, number]>([
    ['14 days before expiry', 365, 14],
    ['with 12 of 30 days left, before automatic renewal is due', 30, 12],
    ['with 3 of 7 days left', 7, 3],
  ])(
    'a certificate that is not close to expiry causes no warning (case: %s)',
    async (_, lifetimeDays, remainingDays) => {
      const times = {
        validFrom: daysFromNow(remainingDays - lifetimeDays),
        validTo: daysFromNow(remainingDays),
      };
      const expected: string[] = [];
      expect(await listFindings(...buildScenario(CLIENT, machineWithStore([times])))).toEqual(expected);
      // The result must be the same if an intermediate CA certificate in the chain has these validity dates.
      expect(await listFindings(...buildScenario(CLIENT, machineWithStore([{}, times])))).toEqual(expected);
    },
  );

  it('an expired CA certificate in the key store causes only a warning if the server certificate is still valid', async () => {
    const scenario = buildScenario(CLIENT, machineWithStore([{}, { validTo: daysFromNow(-3) }]));
    expect(await listFindings(...scenario)).toEqual([expect.stringMatching(/^warning ZK-TLS-008 /)]);
  });

  it('a trust store certificate that expires soon causes no warning', async () => {
    const { stores = {} } = machineWithStore();
    const trusted = { certificates: [certificate({ validTo: daysFromNow(1) })], readAtMs: NOW_MS };
    const lines = [...CLIENT, 'ssl.trustStore.location=/k.p12'];
    expect(await listCodes(lines, { stores: { ...stores, '/k.p12': trusted } })).toEqual([]);
  });
});

describe('valid TLS configurations', () => {
  it.each<[string, readonly string[], MachineDescription]>([
    ['clients, regardless of the names in the certificate', CLIENT, machineWithStore([{ names: [] }])],
    ['the quorum', QUORUM, machineWithStore()],
    [
      'the quorum, with an upper-case host name',
      QUORUM,
      machineWithStore([{ names: [HOST.toUpperCase(), '10.0.0.1'] }]),
    ],
    ['a store that only Java can read', CLIENT, machineWithStore([])],
    [
      'an installation with the netty-all jar',
      CLIENT,
      { ...machineWithStore(), jars: ['netty-all-4.1.100.Final.jar'] },
    ],
  ])('a valid TLS configuration causes no error or warning (case: TLS for %s)', async (_, lines, machine) => {
    expect(await listCodes(lines, machine)).toEqual([]);
  });

  it('a quorum certificate is accepted if it has the member’s IPv6 address in a different notation', async () => {
    const ZK_ENSEMBLE = '[fd00::1]:2888:3888;[fd00::2]:2888:3888;[fd00::3]:2888:3888';
    const [variables, machine] = buildScenario(QUORUM, machineWithStore([{ names: ['FD00:0:0:0:0:0:0:1'] }]));
    expect(await listFindings({ ...variables, ZK_REPLICAS: '', ZK_ENSEMBLE, ZK_MYID: '1' }, machine)).toEqual(
      [],
    );
  });

  it('when the configuration of another pod is checked, its key store does not have to exist on this machine', async () => {
    const machine = createFakeMachine({
      release: '3.9.6',
      jars: ['netty-codec.jar'],
      variables: { ZK_REPLICAS: '3', ZK_EXTRA_CONFIG: CLIENT.join('\n'), ZK_CLIENT_TLS: 'tls' },
    });
    const hostName = HOST.replace('zk-0', 'zk-1');
    expect(
      (await resolveConfig(machine, { versionAssumption: { kind: 'nothing' }, hostName })).findings,
    ).toEqual([]);
  });
});

it('an expired certificate is reported even if the value of JVMFLAGS cannot be determined from the manifest', async () => {
  const [variables, description] = buildScenario(CLIENT, machineWithStore([{ validTo: daysFromNow(-1) }]));
  const machine = createFakeMachine({
    release: '3.9.6',
    ...description,
    variables: { ZK_REPLICAS: '3', ...variables },
  });
  const { findings } = await resolveConfig(machine, {
    versionAssumption: { kind: 'nothing' },
    unknown: ['JVMFLAGS'],
  });
  expect(findings.map(({ code }) => code)).toEqual(['ZK-TLS-003']);
});
