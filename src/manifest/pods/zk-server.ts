import { splitShellWords } from './command.ts';

/** A call of zkServer.sh that starts a server. */
export interface ZkServerCall {
  /** The value that image/bin/zkServer.sh assigns to ZK_ZOO_CFG, or undefined if the arguments specify no configuration file. */
  readonly configFile: string | undefined;
  /** True if the server runs in the background and no command follows, so the container exits. */
  readonly exitsAtOnce: boolean;
}

/**
 * Finds the first `zkServer.sh [--config DIR] start|start-foreground|restart [FILE]` in a command line, or Kafka's equivalent
 * zookeeper-server-start.
 */
export function findZkServerCall(
  commandLine: string,
  defaultConfigName = 'zoo.cfg',
): ZkServerCall | undefined {
  const normalizedLine = commandLine.replaceAll(
    /\bzookeeper-server-start(?:\.sh)?(\s+-daemon)?/g,
    (_, daemonFlag) => (daemonFlag ? 'zkServer.sh start' : 'zkServer.sh start-foreground'),
  );
  for (const match of normalizedLine.matchAll(/\bzkServer\.sh["']?((?:\\\n|[^;&|\n#)])*)/g)) {
    const args = splitShellWords((match[1] ?? '').replace(/\s\d?[<>].*/s, ''));
    const configDir = args[0] === '--config' ? args[1] : undefined;
    const [action = '', file = ''] = args.slice(configDir === undefined ? 0 : 2);
    if (!['start', 'start-foreground', 'restart'].includes(action)) continue;
    const isFileInConfigDir = configDir !== undefined && !file.includes('/');
    const followingCommands = normalizedLine.slice(match.index + match[0].length);
    return {
      configFile: isFileInConfigDir
        ? `${configDir.replace(/\/$/, '')}/${file || defaultConfigName}`
        : file || undefined,
      exitsAtOnce: action !== 'start-foreground' && /^[\s;]*$/.test(followingCommands),
    };
  }
  return undefined;
}
