import packageJson from '../../../package.json' with { type: 'json' };
import { findServerContainer } from '../../operations/cluster/recognize.ts';
import { getName } from '../../operations/cluster/resources.ts';
import { listRunningPods, loadEnsemble } from '../../operations/cluster/select-ensemble.ts';
import { awaitAll, type Session } from '../../operations/session.ts';
import { escapeControlChars, stringifyEscapedJson } from '../../util/escape.ts';

export const VERSION: string = packageJson.version;

/** Prints the version of the plugin, even if the cluster cannot be reached, and then that of each member. */
export async function version(
  print: (text: string) => void,
  connect: (() => Promise<Session>) | undefined,
  name: string | undefined,
  isJson: boolean,
): Promise<number> {
  if (!isJson) print(`kubectl-zk ${VERSION}`);
  let members: Awaited<ReturnType<typeof queryVersions>> | undefined;
  try {
    members = connect && (await queryVersions(await connect(), name));
  } finally {
    if (isJson) print(stringifyEscapedJson({ plugin: VERSION, members }));
  }
  if (!isJson)
    for (const member of members ?? [])
      print(escapeControlChars(`${member.pod}: zk-entrypoint ${member.version} (${member.image})`));
  return 0;
}

async function queryVersions(session: Session, name: string | undefined) {
  const ensemble = await loadEnsemble(session, name, { isChange: false });
  const running = listRunningPods(session, ensemble);
  return awaitAll(
    ensemble.pods.map(async (pod) => {
      const result = running.includes(pod)
        ? await session.cluster.exec(getName(pod), ['zk-entrypoint', '--version'], { timeoutMs: 15_000 })
        : undefined;
      return {
        pod: getName(pod),
        version: result?.exitCode === 0 ? result.stdout.trim() : 'unknown',
        image: findServerContainer(pod, session.container)?.image,
      };
    }),
  );
}
