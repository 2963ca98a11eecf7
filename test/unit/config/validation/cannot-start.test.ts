import { expect, it } from 'vitest';
import { listFindings } from './resolve-config.ts';

const IPV4_STACK = { JVMFLAGS: '-Djava.net.preferIPv4Stack=true' };
const DIGEST = 'DigestAuthenticationProvider.digestAlg';

it.each<[Record<string, string>, string[], string[]]>([
  [{ ...IPV4_STACK }, ['fd00::5', 'fe80::1'], ['error ZK-JVM-013 JVMFLAGS']],
  [{ ...IPV4_STACK, ZK_REPLICAS: '1' }, ['fd00::5'], ['warning ZK-NETWORK-004 JVMFLAGS']],
  [{ ...IPV4_STACK, ZK_CLIENT_ADDRESS: '::1' }, ['10.0.0.5'], ['error ZK-JVM-013 JVMFLAGS']],
  [
    { ...IPV4_STACK, ZK_ENSEMBLE: '[fd00::5];[fd00::6];[fd00::7]', ZK_MYID: '1' },
    ['10.0.0.5', 'fd00::5'],
    ['error ZK-JVM-013 JVMFLAGS'],
  ],
  [{ ...IPV4_STACK }, ['10.0.0.5', 'fd00::5'], []],
  [{ ...IPV4_STACK }, ['fe80::1'], []],
  [{}, ['fd00::5'], []],
])(
  'java.net.preferIPv4Stack=true causes a warning or error only if the server needs IPv6 (variables %j, host addresses %j, expected %j)',
  async (variables, addresses, expected) => {
    expect(await listFindings(variables, {}, { listLocalAddresses: () => addresses })).toEqual(expected);
  },
);

it.each<[Record<string, string>, string[]]>([
  [{ ZK_EXTRA_CONFIG: 'server.realm=EXAMPLE.COM' }, ['error ZK-CONFIG-001 ZK_EXTRA_CONFIG']],
  [{ JVMFLAGS: '-Dzookeeper.server.realm=EXAMPLE.COM' }, []],
  [{ ZK_EXTRA_CONFIG: `${DIGEST}=SHA-257` }, ['error ZK-CONFIG-001 ZK_EXTRA_CONFIG']],
  [{ JVMFLAGS: `-Dzookeeper.${DIGEST}=bcrypt` }, ['error ZK-CONFIG-001 JVMFLAGS']],
  [{ ZK_EXTRA_CONFIG: `${DIGEST}=sha256` }, []],
  [{ ZK_EXTRA_CONFIG: `${DIGEST}=SHA3-256` }, []],
])(
  'a ZooKeeper property that would make the server exit at startup is rejected, and its valid variants are accepted (variables %j, expected errors %j)',
  async (variables, expected) => {
    expect(await listFindings(variables)).toEqual(expected);
  },
);
