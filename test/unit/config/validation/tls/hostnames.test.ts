import { describe, expect, it } from 'vitest';
import { listFindings, resolveWith } from '../resolve-config.ts';

const QUORUM = ['sslQuorum=true', 'ssl.quorum.keyStore.location=/tls/key.pem'];
const NO_VERIFICATION = 'ssl.quorum.hostnameVerification=false';
const NO_CLIENT_VERIFICATION = 'ssl.quorum.clientHostnameVerification=false';
const NO_REVERSE_LOOKUP = 'ssl.quorum.allowReverseDnsLookup=false';
const FIPS = 'fips-mode=true';
const NO_FIPS = 'fips-mode=false';
const WILDCARD_NAME = '*.zk-headless.default.svc.cluster.local';
const ADDRESS = '10.0.0.7';

interface Scenario {
  readonly release: string;
  readonly names: readonly string[];
  readonly keys: readonly string[];
  readonly addresses?: readonly string[];
}

/** Describes a machine whose key store `/tls/key.pem` has a certificate for the given host names and IP addresses. */
const machineWith = (names: readonly string[]) => {
  const [validFrom, validTo] = ['Jan  1 00:00:00 2020 GMT', 'Jan  1 00:00:00 2040 GMT'];
  const certificates = [{ name: 'zk', validFrom, validTo, names }];
  return {
    jars: ['netty-codec.jar'],
    stores: { '/tls/key.pem': { certificates, readAtMs: Date.UTC(2030, 0) } },
  };
};

const buildScenario = ({ release, names, keys, addresses = [ADDRESS] }: Scenario) =>
  [
    { ZK_EXTRA_CONFIG: [...QUORUM, ...keys].join('\n') },
    { release, ...machineWith(names) },
    { listLocalAddresses: () => addresses },
  ] as const;

const extractCodes = (lines: readonly string[]) => lines.map((line) => line.split(' ')[1]).join();
const listCodes = async (scenario: Scenario) => extractCodes(await listFindings(...buildScenario(scenario)));

// Each row of the table below was also tried on three real ZooKeeper servers with separate IP addresses. The last
// column records how many of them served clients. 'by reverse look-up' means that the ensemble works only if
// reverse DNS lookups succeed.
describe('hostname verification of the quorum certificate', () => {
  it.each<[string, readonly string[], readonly string[], string, 0 | 3 | 'by reverse look-up']>([
    ['3.8.0', [WILDCARD_NAME, ADDRESS], [], '', 3],
    ['3.8.0', [WILDCARD_NAME], [], '', 'by reverse look-up'],
    ['3.8.0', [WILDCARD_NAME], [NO_VERIFICATION], '', 3],
    ['3.8.0', [ADDRESS], [], '', 3],
    ['3.8.0', ['other'], [], 'ZK-TLS-005', 0],
    ['3.8.6', [WILDCARD_NAME], [], '', 'by reverse look-up'],
    ['3.8.6', [WILDCARD_NAME], [NO_REVERSE_LOOKUP], 'ZK-TLS-005', 0],
    ['3.8.6', [WILDCARD_NAME], [FIPS], '', 3],
    ['3.8.6', ['other'], [FIPS], '', 3],
    ['3.9.3', [WILDCARD_NAME, ADDRESS], [], '', 3],
    ['3.9.3', [WILDCARD_NAME], [], '', 3],
    ['3.9.3', [ADDRESS], [], '', 3],
    ['3.9.3', [WILDCARD_NAME], [NO_FIPS], '', 'by reverse look-up'],
    ['3.9.3', [WILDCARD_NAME], [NO_FIPS, NO_VERIFICATION], '', 3],
    ['3.9.6', [WILDCARD_NAME, ADDRESS], [], '', 3],
    ['3.9.6', [WILDCARD_NAME], [], 'ZK-TLS-005', 0],
    ['3.9.6', [WILDCARD_NAME], [NO_VERIFICATION], '', 3],
    ['3.9.6', [WILDCARD_NAME], [NO_CLIENT_VERIFICATION], '', 3],
    ['3.9.6', [ADDRESS], [], 'ZK-TLS-005', 0],
    ['3.9.6', [ADDRESS], [NO_CLIENT_VERIFICATION], 'ZK-TLS-005', 0],
    ['3.9.6', [ADDRESS], [NO_FIPS], '', 3],
    ['3.9.6', [WILDCARD_NAME], [NO_FIPS], '', 'by reverse look-up'],
    ['3.9.6', [WILDCARD_NAME], [NO_FIPS, NO_REVERSE_LOOKUP], 'ZK-TLS-005', 0],
    ['3.9.6', [WILDCARD_NAME], [NO_FIPS, NO_CLIENT_VERIFICATION], '', 3],
    ['3.9.6', [WILDCARD_NAME], [NO_FIPS, NO_VERIFICATION], '', 3],
    ['3.10.0', [WILDCARD_NAME], [], 'ZK-TLS-005', 0],
  ])(
    'a certificate is rejected only if it would fail ZooKeeper’s hostname verification (ZooKeeper %s, certificate names %j, config %j, expected error %j, result on real servers: %s)',
    async (release, names, keys, expected) => {
      expect(await listCodes({ release, names, keys })).toBe(expected);
    },
  );

  it.each([
    [[NO_FIPS], 'ZK-TLS-005'],
    [[NO_FIPS, 'ssl.quorum.allowReverseDnsLookup=true'], ''],
    [['ssl.quorum.client.keyStore.location=/tls/outgoing.pem'], ''],
  ])(
    'ZooKeeper 3.10 needs the IP address unless it may look up names or has a second certificate (%j)',
    async (keys, expected) => {
      expect(await listCodes({ release: '3.10.0', names: [WILDCARD_NAME], keys })).toBe(expected);
    },
  );

  it.each([
    ['3.8.6', [NO_REVERSE_LOOKUP], 'ssl.quorum.hostnameVerification=false'],
    ['3.9.5', [NO_FIPS, NO_REVERSE_LOOKUP], 'ssl.quorum.clientHostnameVerification=false'],
    ['3.9.6', [], 'ssl.quorum.clientHostnameVerification=false'],
  ])(
    'the hostname verification error suggests a zoo.cfg key that the installed version supports (ZooKeeper %s)',
    async (release, keys, expectedText) => {
      const { findings } = await resolveWith(...buildScenario({ release, names: [WILDCARD_NAME], keys }));
      expect(findings.find(({ subject }) => subject === '/tls/key.pem')?.remedy).toContain(expectedText);
    },
  );

  it.each<[readonly string[], readonly string[], string]>([
    [[WILDCARD_NAME, '10.0.0.8'], [ADDRESS], 'ZK-TLS-005'],
    [[WILDCARD_NAME, '10.0.0.8'], ['10.0.0.8', ADDRESS], ''],
    [[WILDCARD_NAME, '127.0.0.1'], [ADDRESS], 'ZK-TLS-005'],
    [[WILDCARD_NAME, 'FD00:0:0:0:0:0:0:1'], ['fd00::1'], ''],
    [[WILDCARD_NAME, '10.0.0.8'], [], ''],
    [[WILDCARD_NAME.replace('*', 'zk-*'), ADDRESS], [ADDRESS], ''],
    [[WILDCARD_NAME.replace('*', 'kafka-*'), ADDRESS], [ADDRESS], 'ZK-TLS-005'],
  ])(
    'the quorum certificate must match both the host name and a local IP address (names %j, addresses %j, expected code %j)',
    async (names, addresses, expected) => {
      expect(await listCodes({ release: '3.9.6', names, keys: [], addresses })).toBe(expected);
    },
  );

  it('the names in the quorum certificate are not checked for a standalone server', async () => {
    const variables = { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: QUORUM.join('\n') };
    expect(await listFindings(variables, machineWith(['other']))).toEqual([]);
  });
});

describe('client hostname verification', () => {
  const CLIENT = [
    'secureClientPort=2281',
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'ssl.keyStore.location=/tls/key.pem',
  ];
  const verified = 'ssl.clientHostnameVerification=true';
  it.each<[string, readonly string[], string]>([
    ['3.9.6', [verified], 'ZK-CONFIG-009'],
    ['3.9.4', [verified], 'ZK-CONFIG-009'],
    ['3.9.6', [verified, NO_FIPS], ''],
    ['3.9.6', [verified, 'ssl.clientAuth=none'], ''],
    ['3.9.6', [verified, 'ssl.clientAuth=want'], 'ZK-CONFIG-009'],
    ['3.9.6', [verified, 'ssl.hostnameVerification=false'], ''],
    ['3.9.6', ['ssl.clientHostnameVerification=false'], ''],
    ['3.9.6', [], ''],
  ])(
    'ssl.clientHostnameVerification=true is rejected only if FIPS mode is on and the server asks for client certificates (ZooKeeper %s, config %j, expected error %j)',
    async (release, keys, expected) => {
      const variables = { ZK_EXTRA_CONFIG: [...CLIENT, ...keys].join('\n'), ZK_CLIENT_TLS: 'tls' };
      expect(extractCodes(await listFindings(variables, { release, ...machineWith([]) }))).toBe(expected);
    },
  );
});
