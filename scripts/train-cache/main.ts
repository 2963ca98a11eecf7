/**
 * Creates Java's ahead-of-time cache for ZK_HOME (JEP 483 and 515), which has loaded classes and method profiles. One
 * member of an ensemble on loopback records a restart: it loads its data, syncs, follows, leads and serves TLS clients.
 * Usage: main.ts PROGRAM CERTIFICATES [--light], where CERTIFICATES comes from image/certificates.sh. A light load is
 * enough to load the classes, which is all that the short-lived servers of the tests gain from.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { CLIENT_PORT, Member, SECURE_CLIENT_PORT } from './member.ts';
import { openSession, request } from './session.ts';

const DATA = 'x'.repeat(100);

const [program = '', certificates = '', flag] = process.argv.slice(2);
const load =
  flag === '--light'
    ? { znodes: 200, updates: 100, sessions: 10, rounds: 2 }
    : { znodes: 25_000, updates: 5_000, sessions: 750, rounds: 100 };
const cache = join(process.env['ZK_HOME'] ?? '', 'lib/zookeeper.aot');
const read = (name: string): Buffer => readFileSync(join(certificates, name));
const secureContext = createSecureContext({
  ca: read('ca.crt'),
  cert: read('tls.crt'),
  key: read('tls.key'),
});

const connectInPlaintext = ({ host }: Member) => openSession(connect(CLIENT_PORT, host));
const connectWithTls = ({ host }: Member) =>
  openSession(connectTls({ host, port: SECURE_CLIENT_PORT, secureContext }));
const repeatAtOnce = (count: number, task: (index: number) => Promise<void>) =>
  Promise.all(Array.from({ length: count }, (_, index) => task(index)));

/** Sends requests in pipelines of 100. */
async function sendMany(member: Member, count: number, build: (index: number) => Buffer): Promise<void> {
  const send = await connectInPlaintext(member);
  for (let done = 0; done < count; done += 100) await repeatAtOnce(100, (index) => send(build(done + index)));
  await send(request.close());
}

/** Each session has an ephemeral znode and a watch, and mostly reads. */
async function runSessions(member: Member, count: number, rounds: number): Promise<void> {
  await repeatAtOnce(10, async (client) => {
    const path = `/client-${client}`;
    for (let done = 0; done < count; done += 10) {
      const send = await connectWithTls(member);
      await send(request.watch(path));
      await send(request.create(path, DATA, { isEphemeral: true }));
      for (let round = 0; round < rounds; round += 1) {
        for (let index = 0; index < 8; index += 1) await send(request.getData(`/data/${index * round}`));
        await send(request.getChildren('/'));
        await send(request.setData(path, DATA));
      }
      await send(request.delete(path));
      await send(request.close());
    }
  });
}

const update = (member: Member) =>
  sendMany(member, load.updates, (index) => request.setData(`/data/${index}`, DATA));

async function fill(member: Member): Promise<void> {
  await sendMany(member, 100, () => request.create('/data', ''));
  await sendMany(member, load.znodes, (index) => request.create(`/data/${index}`, DATA));
  await update(member);
}

async function serve(member: Member): Promise<void> {
  await runSessions(member, load.sessions, 0);
  await runSessions(member, 10, load.rounds);
  await update(member);
}

async function train([first, second, recorder]: readonly [Member, Member, Member]): Promise<void> {
  await Promise.all([first.start(), second.start(), recorder.start()]);
  await first.runLoad(fill);
  await recorder.stop();
  await first.runLoad(update);
  await recorder.start({
    JVMFLAGS: `-XX:AOTCacheOutput=${cache} -XX:+UseCompactObjectHeaders`,
    // Machine code in the cache would fit only the CPU of the machine that builds it.
    JDK_AOT_VM_OPTIONS: '-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching',
  });
  // These runs also fill the compile cache of zk-entrypoint.
  for (const command of ['ready', 'status', 'sanity']) await recorder.check(command);
  await recorder.runLoad(serve);
  // The recorder has the highest id, so it wins the election.
  const leader = (await first.waitUntilServing()) === 'leader' ? first : second;
  await leader.stop();
  await leader.start();
  await recorder.runLoad(serve);
  await recorder.stop();
  if (!existsSync(cache)) throw new Error('the JVM did not write the cache');
}

rmSync(cache, { force: true });
const directory = mkdtempSync(join(tmpdir(), 'zk-training-'));
const create = (id: number): Member => new Member(id, program, directory, certificates);
const members = [create(1), create(2), create(3)] as const;
try {
  await train(members);
} finally {
  await Promise.allSettled(members.map((member) => member.stop()));
  rmSync(directory, { recursive: true });
}
