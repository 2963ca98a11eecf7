/** Runs the requests of ../client.ts with node-zookeeper-client. It has no `sync`, so `exists` stands in for that. */
import { createInterface } from 'node:readline';
import { crc32 } from 'node:zlib';
import zookeeper from 'node-zookeeper-client';

type Failure = Error | zookeeper.Exception | null;

const { ACL, Id, Permission } = zookeeper;
const PATTERN = Uint8Array.from({ length: 251 }, (_, index) => index);
const allow = (permission: number, scheme: string, id: string) => new ACL(permission, new Id(scheme, id));

const [address = '', timeoutMs] = process.argv.slice(2);
const client = zookeeper.createClient(address, { sessionTimeout: Number(timeoutMs) });
const say = (...words: unknown[]) => process.stdout.write(`${words.join(' ')}\n`);
const report = (event: zookeeper.Event) => say('event', event.type, event.path);

function run(line: string): void {
  const [id, operation, path = '', ...numbers] = line.split(' ');
  const [bytes = 0, seed = 0, mode = 0, , count = 0] = numbers.map(Number);
  const data = Buffer.alloc(seed + bytes, PATTERN).subarray(seed);
  const answer =
    <Result>(describe: (result: Result) => unknown = () => '') =>
    (error: Failure, result?: Result) =>
      error ? say(id, 'code' in error ? error.code : `-1 ${error}`) : say(id, 0, describe(result as Result));
  const describeData = answer<Buffer | undefined>(
    (value = Buffer.alloc(0)) => `${value.length} ${crc32(value)}`,
  );
  const countItems = answer<unknown[]>(({ length }) => length);
  switch (operation) {
    case 'create': {
      const readers = Array.from({ length: count }, (_, index) =>
        allow(Permission.READ, 'digest', `user-${index}:hash`),
      );
      return client.create(
        path,
        data,
        [allow(Permission.ALL, 'world', 'anyone'), ...readers],
        mode,
        answer(),
      );
    }
    case 'set':
      return client.setData(
        path,
        data,
        answer<zookeeper.Stat>(({ version }) => version),
      );
    case 'get':
      return client.getData(path, describeData);
    case 'watch':
      return client.getData(path, report, describeData);
    case 'children':
      return client.getChildren(path, countItems);
    case 'acl':
      return client.getACL(path, countItems);
    case 'delete':
      return client.remove(path, answer());
    case 'sync':
      return client.exists(path, answer());
    case 'auth':
      client.addAuthInfo('digest', Buffer.from(path));
      return void say(id, 0);
    case 'multi': {
      const multi = client.transaction();
      for (let index = 0; index < count; index += 1)
        multi.create(`${path}/${index}`, data, [allow(Permission.ALL, 'auth', '')]);
      return multi.commit(answer());
    }
    default:
      throw new Error(operation);
  }
}

for (const state of ['connected', 'disconnected', 'expired'] as const)
  client.on(state, () => say('state', state));
client.connect();
for await (const line of createInterface(process.stdin)) run(line);
client.close();
