import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createTempDirectory } from '../../support/run-program.ts';
import { type ContainerLaunchOptions, startContainer } from '../../support/supervised-process.ts';
import { buildMemberEnv, createEnsemble, createVolumeWithData, extractFindingCodes } from './members.ts';
import { canMount } from './unresponsive-dns.ts';

/** The .invalid domain never resolves (RFC 6761). */
const UNRESOLVABLE_HOST = 'zk-0.zk.invalid';

/** Starts the first of three members, with data and with a host name that does not resolve. */
async function startUnresolvableMember(
  overrides: Readonly<Record<string, string>>,
  options: ContainerLaunchOptions = {},
) {
  const ensemble = await createEnsemble(UNRESOLVABLE_HOST);
  const listenAddresses = { ZK_CLIENT_ADDRESS: '', ZK_HEALTH_ADDRESS: '127.0.0.1' };
  return startContainer(
    {},
    { ...buildMemberEnv(ensemble, listenAddresses), ...createVolumeWithData(), ...overrides },
    options,
  );
}

/** Returns the codes of the logged messages that say that the member's own host name does not resolve. */
const extractDnsFindings = (output: string) =>
  extractFindingCodes(output, 'PEER').filter((code) => /00[45]$/.test(code));

/**
 * How long a member waits for its host name to resolve is tested in
 * test/unit/supervisor/startup/gates/vote.test.ts.
 */
describe('a member whose own host name does not resolve', () => {
  it('the member logs a warning and starts after ZK_DNS_TIMEOUT', async () => {
    const container = await startUnresolvableMember({ ZK_DNS_TIMEOUT: '10ms' });
    await container.waitForJvm();
    expect(extractDnsFindings(container.output())).toEqual(['warning ZK-PEER-005']);
    expect((await container.get('/status')).body).toContain('ZK-PEER-005');
  });

  it('the member refuses to start if ZK_STRICT is true', async () => {
    const ignoredCodes = 'ZK-PEER-003,ZK-PEER-014,ZK-DISTRIBUTION-007';
    const strict = { ZK_DNS_TIMEOUT: '0', ZK_STRICT: 'true', ZK_IGNORE_FINDINGS: ignoredCodes };
    const { exitCode, reason } = await (await startUnresolvableMember(strict)).waitForExit();
    expect([exitCode, reason]).toEqual([78, expect.stringContaining('ZK-PEER-005')]);
  });

  it.skipIf(!canMount)(
    'the member waits until the name resolves, and its startup probe passes in the meantime',
    async () => {
      const hosts = join(createTempDirectory(), 'hosts');
      writeFileSync(hosts, '127.0.0.1 localhost\n');
      const script = `mount --bind '${hosts}' /etc/hosts && exec "$@"`;
      const wrapper = ['unshare', '--mount', 'bash', '--norc', '-c', script, 'bash'];
      const container = await startUnresolvableMember({ ZK_DNS_TIMEOUT: '60s' }, { wrapper });
      await container.waitUntilBlockedOn(new RegExp(`${UNRESOLVABLE_HOST}.*publishNotReadyAddresses`));
      expect((await container.get('/startupz')).status).toBe(200);
      writeFileSync(hosts, `127.0.0.1 localhost ${UNRESOLVABLE_HOST}\n`);
      await container.waitForJvm();
      expect(extractDnsFindings(container.output())).toEqual([]);
    },
  );
});
