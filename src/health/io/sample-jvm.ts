/**
 * Inspects the open files and sockets of the JVM, to find out whether ZooKeeper is loading or syncing its data. This
 * module reads only /proc (proc(5)), so an unresponsive data volume cannot block it.
 */
import { constants, readlinkSync } from 'node:fs';
import { tryOrUndefined } from '../../platform/errors.ts';
import { listDirectory, tryReadText } from '../../platform/fs/read.ts';
import type { JvmSample } from '../sync-progress.ts';

export interface QuorumPorts {
  readonly localPort: number;
  readonly peerPorts: readonly number[];
}

const DATA_FILE_PATTERN = /\/version-2\/((?:snapshot|log)\.[^/]+)$/;
const TCP_STATE_ESTABLISHED = '01';
const TCP_STATE_LISTEN = '0A';

/**
 * Returns the data file and the quorum socket that the JVM currently has open. The sample is empty if the process has
 * exited, or if this user may not inspect it.
 */
export function sampleJvm(pid: number, ports: QuorumPorts): JvmSample {
  const procDir = `/proc/${pid}`;
  const fileDescriptors = (tryOrUndefined(() => listDirectory(`${procDir}/fd`)) ?? []).map(
    ({ name: number }) => ({
      number,
      target: tryOrUndefined(() => readlinkSync(`${procDir}/fd/${number}`)) ?? '',
    }),
  );
  const openDataFiles = fileDescriptors.flatMap(({ number, target }) => {
    const name = DATA_FILE_PATTERN.exec(target)?.[1];
    return (name && inspectDataFile(name, `${procDir}/fdinfo/${number}`)) || [];
  });
  const socket = findQuorumSocket(procDir, new Set(fileDescriptors.map(({ target }) => target)), ports);
  return {
    // On a leader, ignore files that are open for reading. A leader has already loaded its data, so it reads a file
    // only to send it to a follower.
    file: openDataFiles.find(({ use }) => use !== 'loading' || socket?.role !== 'leader'),
    socket,
    bytesRead: Number(/^rchar: (\d+)/m.exec(tryReadText(`${procDir}/io`) ?? '')?.[1] ?? 0),
  };
}

function inspectDataFile(name: string, fdinfoPath: string): JvmSample['file'] {
  const [, offset, octalFlags] = /^pos:\s+(\d+)\nflags:\s+(\d+)/.exec(tryReadText(fdinfoPath) ?? '') ?? [];
  if (octalFlags === undefined) return undefined;
  const position = Number(offset);
  const isWritable = (Number.parseInt(octalFlags, 8) & (constants.O_WRONLY | constants.O_RDWR)) !== 0;
  if (!isWritable) return { use: 'loading', name, position };
  // Ignore a transaction log that is open for writing. The current log stays open between elections, so it does not
  // indicate a sync with the leader.
  if (name.startsWith('log.')) return undefined;
  // A `.tmp` suffix means that the server is storing a snapshot that it received from the leader. No other snapshot
  // is written through a temporary file (Learner.syncWithLeader, AtomicFileOutputStream).
  return { use: name.endsWith('.tmp') ? 'storing' : 'writing', name, position };
}

/**
 * Finds the JVM's quorum socket, which shows the role of the server. A server listens on its own quorum port only while
 * it is the leader. It connects to the quorum port of a peer only when that peer is its leader.
 */
function findQuorumSocket(
  procDir: string,
  descriptorTargets: ReadonlySet<string>,
  ports: QuorumPorts,
): JvmSample['socket'] {
  const parsePort = (address = '') => Number.parseInt(address.split(':')[1] ?? '', 16);
  const sockets = ['tcp', 'tcp6']
    .flatMap((table) => (tryReadText(`${procDir}/net/${table}`) ?? '').split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .map((fields) => ({
      local: parsePort(fields[1]),
      remote: parsePort(fields[2]),
      state: fields[3],
      inode: fields[9] ?? '',
    }))
    .filter(({ inode }) => descriptorTargets.has(`socket:[${inode}]`));
  const establishedSockets = sockets.filter(({ state }) => state === TCP_STATE_ESTABLISHED);
  const listeningSocket = sockets.find(
    ({ state, local }) => state === TCP_STATE_LISTEN && local === ports.localPort,
  );
  if (listeningSocket !== undefined)
    return {
      role: 'leader',
      inode: listeningSocket.inode,
      isConnected: establishedSockets.some(({ local }) => local === ports.localPort),
    };
  const leaderConnection = establishedSockets.find(({ remote }) => ports.peerPorts.includes(remote));
  return leaderConnection && { role: 'learner', inode: leaderConnection.inode, isConnected: true };
}
