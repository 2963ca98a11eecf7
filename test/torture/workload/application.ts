import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { pickRandom, type RandomGenerator } from '../plan/random.ts';
import {
  type AclEntry,
  OPEN_ACL,
  type RawRequest,
  requests,
  ZNODE_KINDS,
  type ZnodeKind,
} from './requests.ts';
import { WorkloadSession } from './session.ts';

/** The root of the znodes that come and go. Their writes are not recorded, so only the members are compared. */
export const APPLICATION_ROOT_PATH = '/application';
export const QUOTA_ROOT_PATH = '/zookeeper/quota';

/** The members need this line in ZK_EXTRA_CONFIG for TTL znodes. */
export const APPLICATION_CONFIG = 'extendedTypesEnabled=true';

const REQUEST_TIMEOUT_MS = 2_500;
const PAUSE_MS = 60;
const REQUESTS_PER_BATCH = 5;
/** Few paths make the requests collide, so that many fail, and each path belongs to many znodes in turn. */
const NAMES = ['a', 'b', 'c', 'd'];
/** A whole request must fit into the default jute.maxbuffer. */
const MAX_VALUE_BYTES = 0xfffff - 1_024;
const LARGE_VALUE_PROBABILITY = 0.005;
const ALL_EXCEPT_WRITE = 29;

/** A client that uses the whole API at random, as a mix of applications would. */
export class ApplicationClient {
  readonly #addresses: readonly ClientAddress[];
  readonly #random: RandomGenerator;
  readonly #multiKinds: readonly ZnodeKind[];
  #isStopped = false;

  constructor(addresses: readonly ClientAddress[], random: RandomGenerator, hasPlainMembers: boolean) {
    // Without the extension, ZooKeeper 3.8.0 cannot apply a multi with a create2 (ZOOKEEPER-4026).
    this.#multiKinds = ZNODE_KINDS.filter((kind) => !hasPlainMembers || kind !== 'persistent with stat');
    this.#addresses = addresses;
    this.#random = random;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async run(): Promise<void> {
    this.#isStopped = false;
    while (!this.#isStopped) {
      const session = await WorkloadSession.open(
        pickRandom(this.#random, this.#addresses),
        REQUEST_TIMEOUT_MS,
      );
      if (session !== undefined) await this.#use(session);
      await session?.close();
      await sleep(PAUSE_MS);
    }
  }

  /** Sends batches of requests until the connection fails, or by chance, so that ephemeral znodes are deleted. */
  async #use(session: WorkloadSession): Promise<void> {
    let batch = [APPLICATION_ROOT_PATH, QUOTA_ROOT_PATH + APPLICATION_ROOT_PATH].map((path) =>
      requests.create(path),
    );
    while (!this.#isStopped && this.#random() > 0.02) {
      const replies = await Promise.all(batch.map((request) => session.send(request)));
      if (replies.some((reply) => reply.kind === 'failed' && reply.code === undefined)) return;
      batch = Array.from({ length: REQUESTS_PER_BATCH }, () => this.#drawRequest());
      await sleep(PAUSE_MS);
    }
  }

  #drawRequest(): RawRequest {
    const choice = this.#random();
    if (choice < 0.02) return this.#drawQuotaChange();
    if (choice < 0.15) return requests.setAcl(this.#drawPath(), this.#drawAcl(), this.#drawVersion());
    if (choice > 0.3) return this.#drawWrite(this.#drawValue(), ZNODE_KINDS);
    const guard = choice < 0.2 ? [requests.check(this.#drawPath(), this.#drawVersion())] : [];
    return requests.multi([
      this.#drawWrite(this.#drawValue(), this.#multiKinds),
      ...guard,
      this.#drawWrite(Buffer.from('last'), this.#multiKinds),
    ]);
  }

  #drawWrite(value: Buffer, kinds: readonly ZnodeKind[]): RawRequest {
    const [choice, path] = [this.#random(), this.#drawPath()];
    if (choice < 0.4) return requests.create(path, value, this.#drawAcl(), pickRandom(this.#random, kinds));
    return choice < 0.7
      ? requests.delete(path, this.#drawVersion())
      : requests.setData(path, value, this.#drawVersion());
  }

  /** Sets or removes a quota, as the setquota and delquota commands do. */
  #drawQuotaChange(): RawRequest {
    const path = `${QUOTA_ROOT_PATH}${APPLICATION_ROOT_PATH}/${pickRandom(this.#random, NAMES)}`;
    const [limits, stats] = [`${path}/zookeeper_limits`, `${path}/zookeeper_stats`];
    return requests.multi(
      this.#random() < 0.7
        ? [
            requests.create(path),
            requests.create(limits, 'count=3,bytes=-1'),
            requests.create(stats, 'count=0,bytes=0'),
          ]
        : [limits, stats, path].map((each) => requests.delete(each)),
    );
  }

  #drawPath(): string {
    const parent = `${APPLICATION_ROOT_PATH}/${pickRandom(this.#random, NAMES)}`;
    return this.#random() < 0.25 ? parent : `${parent}/${pickRandom(this.#random, NAMES)}`;
  }

  #drawVersion(): number {
    return this.#random() < 0.7 ? -1 : Math.floor(this.#random() * 3);
  }

  #drawValue(): Buffer {
    const isLarge = this.#random() < LARGE_VALUE_PROBABILITY;
    const bytes = isLarge ? MAX_VALUE_BYTES * Math.min(1, 1.3 * this.#random()) : 200 * this.#random();
    return Buffer.alloc(Math.floor(bytes), String(this.#random()));
  }

  /** Most ACLs are unique. All of them let the checker read the znode and its ACL. */
  #drawAcl(): readonly AclEntry[] {
    if (this.#random() < 0.2) return OPEN_ACL;
    const owner: AclEntry = [31, 'digest', `user${Math.floor(this.#random() ** 8 * 1e9)}:digest`];
    return [[this.#random() < 0.2 ? ALL_EXCEPT_WRITE : 31, 'world', 'anyone'], owner];
  }
}
