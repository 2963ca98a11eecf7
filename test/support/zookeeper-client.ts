import { once } from 'node:events';
import { promisify } from 'node:util';
import zookeeper from 'node-zookeeper-client';
import { onTestFinished } from 'vitest';
import { waitOrThrow } from './wait-or-throw.ts';

/** node-zookeeper-client has no timeouts of its own. It reconnects and keeps requests queued indefinitely. */
const CLIENT_TIMEOUT_MS = 120_000;

function sendRequest(description: string, send: (done: (error: unknown) => void) => void): Promise<void> {
  return waitOrThrow(promisify(send)(), CLIENT_TIMEOUT_MS, () => `the response to ${description}`);
}

/** Connects a client that reconnects and resumes its session, like an application. It is closed when the test ends. */
export async function connectClient(connectString: string) {
  const client = zookeeper.createClient(connectString, { sessionTimeout: 60_000, spinDelay: 100 });
  onTestFinished(() => client.close());
  const session = {
    isExpired: false,
    createEphemeral: (path: string) =>
      sendRequest(`create ${path}`, (done) => client.create(path, zookeeper.CreateMode.EPHEMERAL, done)),
    remove: (path: string) => sendRequest(`remove ${path}`, (done) => client.remove(path, done)),
  };
  client.on('expired', () => {
    session.isExpired = true;
  });
  client.connect();
  await waitOrThrow(once(client, 'connected'), CLIENT_TIMEOUT_MS, () => `a session with ${connectString}`);
  return session;
}
