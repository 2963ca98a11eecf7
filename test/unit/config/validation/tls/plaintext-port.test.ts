import { describe, expect, it } from 'vitest';
import type { Variables } from '../../../../../src/util/input.ts';
import { resolveWith } from '../resolve-config.ts';

const SECURE = 'secureClientPort=2281';
const SERVERS = 'server.1=a:2888:3888 server.2=b:2888:3888 server.3=c:2888:3888';

/**
 * Returns the bind address of the plaintext client port, followed by the codes of any warnings about the client ports.
 * The special key `zoo.cfg` is not a variable: it gives the content of a mounted /conf/zoo.cfg.
 */
async function prepareListeners({ 'zoo.cfg': zooCfg, ...variables }: Variables) {
  const files = zooCfg === undefined ? {} : { '/conf/zoo.cfg': zooCfg };
  const { validationInput, findings } = await resolveWith({ ZK_REPLICAS: '', ...variables }, { files });
  const isRelevant = ({ code, subject }: (typeof findings)[number]) =>
    /TLS-02[12]/.test(code) || /^ZK_CLIENT_/.test(subject);
  return [
    validationInput.entries.find(({ key }) => key === 'clientPortAddress')?.value ?? 'all addresses',
    ...findings.filter(isRelevant).map(({ code }) => code),
  ];
}

describe('the plaintext client port', () => {
  it.each<Variables>([
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281', ZOOKEEPER_CLIENT_PORT: '0' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281', ZK_REPLICAS: '3' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281', ZK_CLIENT_ADDRESS: '0.0.0.0' },
    { ZOO_MY_ID: '1', ZOO_SERVERS: SERVERS, ZOO_CFG_EXTRA: SECURE },
    { ZOO_MY_ID: '1', ZOO_SERVERS: `${SERVERS};2181`, ZOO_CFG_EXTRA: SECURE },
    { 'zoo.cfg': SECURE },
    { 'zoo.cfg': `${SECURE}\n#clientPort=2181`, ZOOKEEPER_CLIENT_PORT: '2181' },
    { 'zoo.cfg': SECURE, ALLOW_ANONYMOUS_LOGIN: 'yes' },
    { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: SECURE, ZK_CLIENT_TLS: 'tls' },
    { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_TLS_CLIENT_ENABLE: 'true', ZK_CLIENT_TLS: 'tls' },
    { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_TLS_CLIENT_ENABLE: 'true', ZK_CLIENT_ADDRESS: '127.0.0.1' },
  ])(
    'the plaintext port is bound to loopback if the configuration allows only TLS clients (variables: %j)',
    async (variables) => {
      expect(await prepareListeners(variables)).toEqual(['127.0.0.1']);
    },
  );

  it.each<Variables>([
    { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: `${SECURE}\nssl.clientAuth=want` },
    { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: `${SECURE}\nssl.clientAuth=none` },
  ])(
    'the plaintext port listens on all addresses, without a warning, if TLS requires no certificate either (variables: %j)',
    async (variables) => {
      expect(await prepareListeners(variables)).toEqual(['all addresses']);
    },
  );

  // These configurations enable TLS but also open the plaintext port 2181. Existing clients may depend
  // on that port, so zk-entrypoint keeps it open and only warns.
  it.each<Variables>([
    { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_TLS_CLIENT_ENABLE: 'true' },
    { ZOO_CFG_EXTRA: SECURE, ZOO_MY_ID: '1' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281', ZOOKEEPER_CLIENT_PORT: '2181' },
    { ZOOKEEPER_SECURE_CLIENT_PORT: '2281', ZK_CLIENT_TLS: 'both' },
    { ZOO_MY_ID: '3', ZOO_SERVERS: `${SERVERS};2181`, ZOO_CFG_EXTRA: SECURE },
    { ZK_REPLICAS: '3', ZOO_SERVERS: `${SERVERS};2181`, ZOO_CFG_EXTRA: SECURE },
    { 'zoo.cfg': `${SECURE}\nclientPort=2181` },
    { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: SECURE, ZK_CLIENT_TLS: 'both' },
    { ZK_REPLICAS: '1', ZK_EXTRA_CONFIG: SECURE },
  ])(
    'a warning is given if clients could bypass certificate authentication by using the plaintext port (variables: %j)',
    async (variables) => {
      expect(await prepareListeners(variables)).toEqual(['all addresses', 'ZK-TLS-021']);
    },
  );
});

it.each<Variables>([
  { ZK_CLIENT_ADDRESS: '127.0.0.1' },
  { ZK_CLIENT_ADDRESS: 'localhost', ZK_REPLICAS: '1' },
  { ZK_CLIENT_ADDRESS: '::1', ZK_CLIENT_TLS: 'both' },
])('a TLS client port that listens only on loopback causes a warning (variables: %j)', async (variables) => {
  const [, ...codes] = await prepareListeners({ ZK_REPLICAS: '3', ZK_TLS_DIR: '/tls', ...variables });
  expect(codes).toEqual(['ZK-TLS-022']);
});

it.each<Variables>([
  { ZK_CLIENT_ADDRESS: '0.0.0.0' },
  { ZK_CLIENT_ADDRESS: '127.0.0.1', ZK_CLIENT_TLS: 'plain' },
])(
  'the warning about a loopback-only TLS port is not given if the port listens on all addresses or TLS is off (variables: %j)',
  async (variables) => {
    const [, ...codes] = await prepareListeners({ ZK_REPLICAS: '3', ZK_TLS_DIR: '/tls', ...variables });
    expect(codes).toEqual([]);
  },
);
