import { fileURLToPath } from 'node:url';

/** The path of the zk-entrypoint executable under test. */
export const ENTRYPOINT_PATH = fileURLToPath(new URL('../../bin/zk-entrypoint', import.meta.url));

/**
 * Returns the paths of Java, of the two ZooKeeper versions under test and of the previous zk-entrypoint
 * build. They are read from environment variables that `scripts/torture/start` sets.
 * @throws if the run was not started through that script.
 */
export function readInstallation(): {
  javaHome: string;
  zkHome: string;
  otherZkHome: string | undefined;
  previousProgram: string | undefined;
} {
  const { ZK_HOME: zkHome, JAVA_HOME: javaHome, ZK_OTHER_HOME, ZK_EARLIER_PROGRAM } = process.env;
  if (!zkHome || !javaHome)
    throw new Error('ZK_HOME or JAVA_HOME is not set: start the run with npm run torture, which sets both');
  return {
    zkHome,
    javaHome,
    otherZkHome: ZK_OTHER_HOME || undefined,
    previousProgram: ZK_EARLIER_PROGRAM || undefined,
  };
}
