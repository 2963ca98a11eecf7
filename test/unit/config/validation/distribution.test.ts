import { expect, it } from 'vitest';
import { resolveWith } from './resolve-config.ts';

it.each(['/opt/extra/auth.jar', '.:/opt/extra/*', '/zk-plugins/auth.jar'])(
  'a CLASSPATH with jars outside ZK_HOME causes a warning that those jars are not loaded (CLASSPATH=%s)',
  async (CLASSPATH) => {
    const { findings } = await resolveWith({ CLASSPATH, ZK_HOME: '/zk' });
    expect(findings.some(({ code }) => code === 'ZK-DISTRIBUTION-011')).toBe(true);
  },
);

it.each(['/zk/lib/*:/zk/zookeeper.jar', '.', ''])(
  'a CLASSPATH without jars outside ZK_HOME causes no warning about ignored jars (CLASSPATH=%s)',
  async (CLASSPATH) => {
    const { findings } = await resolveWith({ CLASSPATH, ZK_HOME: '/zk' });
    expect(findings.some(({ code }) => code === 'ZK-DISTRIBUTION-011')).toBe(false);
  },
);
