import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../../src/config/resolve.ts';
import type { TlsStore } from '../../../src/config/validation/tls/store-contents.ts';
import type { TlsCertificate } from '../../../src/util/certificate.ts';
import { createFakeMachine } from '../../support/fake-machine.ts';

const TLS_CONFIG = [
  'secureClientPort=2281',
  'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
  'ssl.keyStore.location=/tls/key.pem',
  'ssl.trustStore.location=/tls/trust.pem',
];

const certificateValidUntil = (year: number): TlsCertificate => ({
  name: 'zk',
  validFrom: 'Jan  1 00:00:00 2020 GMT',
  validTo: `Jan  1 00:00:00 ${year} GMT`,
  names: [],
});

async function resolveExpiryTimes(stores: Readonly<Record<string, TlsStore>>, hostName?: string) {
  const variables = { ZK_REPLICAS: '3', ZK_EXTRA_CONFIG: TLS_CONFIG.join('\n') };
  const machine = createFakeMachine({ release: '3.9.6', variables, stores });
  const options = {
    versionAssumption: { kind: 'nothing' } as const,
    ...(hostName === undefined ? {} : { hostName }),
  };
  return (await resolveConfig(machine, options)).certificates;
}

describe('certificate expiry metrics', () => {
  it('the key store and the trust store each report the expiry time of the certificate that expires first', async () => {
    const stores: Record<string, TlsStore> = {
      '/tls/key.pem': {
        readAtMs: 1,
        certificates: [certificateValidUntil(2031), certificateValidUntil(2030)],
      },
      '/tls/trust.pem': {
        readAtMs: 1,
        certificates: [certificateValidUntil(2040), certificateValidUntil(2035)],
      },
    };
    expect(await resolveExpiryTimes(stores)).toEqual([
      {
        name: 'ssl.keyStore',
        expiresAtMs: Date.UTC(2030, 0, 1),
        lifetimeMs: Date.UTC(2030) - Date.UTC(2020),
      },
      {
        name: 'ssl.trustStore',
        expiresAtMs: Date.UTC(2035, 0, 1),
        lifetimeMs: Date.UTC(2035) - Date.UTC(2020),
      },
    ]);
  });

  it.each<[string, TlsCertificate[], string?]>([
    ['a store that only Java can read', []],
    ['an expiry date that cannot be parsed', [{ ...certificateValidUntil(2031), validTo: 'some day' }]],
    ['another pod, whose files are not accessible', [certificateValidUntil(2031)], 'zk-1'],
  ])(
    'no expiry metric is exported if the expiry date of the certificate cannot be read (case: %s)',
    async (_, storedCertificates, hostName) => {
      const stores = { '/tls/key.pem': { readAtMs: 1, certificates: storedCertificates } };
      expect(await resolveExpiryTimes(stores, hostName)).toEqual([]);
    },
  );
});
