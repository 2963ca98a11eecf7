import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  buildMinimalEnv,
  formatServerAddress,
  type Installation,
  type Launcher,
} from '../support/local-ensemble/launch.ts';

/** Launches zkServer.sh with the timeouts of ZooKeeper's conf/zoo_sample.cfg and no tuning except for the maximum heap. */
export function launchPlainServer(
  { zkHome, javaHome }: Installation,
  heapMib: number,
  env: Readonly<Record<string, string>> = {},
  buildExtraConfig: (host: string) => readonly string[] = () => [],
): Launcher {
  return ({ id, directory, memberAddresses }) => {
    const self = memberAddresses[id - 1];
    const lines = [
      'tickTime=2000',
      'initLimit=10',
      'syncLimit=5',
      `dataDir=${join(directory, 'data')}`,
      `dataLogDir=${join(directory, 'datalog')}`,
      `clientPort=${self?.clientPort}`,
      `clientPortAddress=${self?.host}`,
      // Disable the AdminServer, because the three members would compete for its port 8080.
      'admin.enableServer=false',
      ...buildExtraConfig(self?.host ?? ''),
      ...memberAddresses.map((each) => `server.${each.id}=${formatServerAddress(each)}`),
    ];
    const config = join(directory, 'zoo.cfg');
    writeFileSync(config, `${lines.join('\n')}\n`);
    mkdirSync(join(directory, 'data'), { recursive: true });
    writeFileSync(join(directory, 'data/myid'), `${id}\n`);
    return {
      file: join(zkHome, 'bin/zkServer.sh'),
      args: ['start-foreground', config],
      env: {
        ...buildMinimalEnv(javaHome),
        ZK_SERVER_HEAP: String(heapMib),
        ZOO_LOG_DIR: join(directory, 'log'),
        ...env,
      },
    };
  };
}
