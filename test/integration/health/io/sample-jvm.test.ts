import { once } from 'node:events';
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sampleJvm } from '../../../../src/health/io/sample-jvm.ts';

const NO_PORTS = { localPort: 1, peerPorts: [] };

/**
 * Creates a ZooKeeper data file of 10 bytes and opens it. The test process plays the role of the JVM that has the file
 * open.
 */
function openDataFile(name: string, flags: 'r' | 'w'): number {
  const directory = mkdtempSync(join(tmpdir(), 'zk-sample-'));
  const path = join(directory, 'version-2', name);
  mkdirSync(join(directory, 'version-2'));
  writeFileSync(path, '0123456789');
  const descriptor = openSync(path, flags);
  onTestFinished(() => {
    closeSync(descriptor);
    rmSync(directory, { recursive: true });
  });
  return descriptor;
}

describe('detecting what the JVM is doing from its open files and sockets in /proc', () => {
  it('while the process reads a snapshot, the result contains the name of the snapshot and the read position', () => {
    readSync(openDataFile('snapshot.1', 'r'), Buffer.alloc(4));
    expect(sampleJvm(process.pid, NO_PORTS).file).toEqual({
      use: 'loading',
      name: 'snapshot.1',
      position: 4,
    });
  });

  it.each([
    ['snapshot.1', 'writing'],
    ['snapshot.1.gz.tmp', 'storing'],
    ['log.1', undefined],
  ])(
    'a snapshot file that is open for writing is reported as an activity, but a transaction log is not (file: %s, activity: %s)',
    (name, use) => {
      writeSync(openDataFile(name, 'w'), 'abc');
      expect(sampleJvm(process.pid, NO_PORTS).file).toEqual(use && { use, name, position: 3 });
    },
  );

  it('a process is reported as the leader if it listens on the quorum port, and as a learner if it connects to that port', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const asLeader = () => sampleJvm(process.pid, { localPort: port, peerPorts: [port] }).socket;
    const asLearner = () => sampleJvm(process.pid, { localPort: 1, peerPorts: [port] }).socket;
    expect(asLeader()).toMatchObject({ role: 'leader', isConnected: false });
    expect(asLearner()).toBeUndefined();

    const client = connect(port, '127.0.0.1');
    onTestFinished(() => void client.destroy());
    await once(server, 'connection');
    expect(asLeader()).toMatchObject({ role: 'leader', isConnected: true });
    expect(asLearner()).toMatchObject({ role: 'learner', isConnected: true });
  });

  it('no activity is reported if the process does not exist', () => {
    expect(sampleJvm(2 ** 30, NO_PORTS)).toEqual({ bytesRead: 0 });
  });
});
