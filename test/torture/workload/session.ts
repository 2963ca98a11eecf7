import { CreateMode, type Stat } from 'node-zookeeper-client';
import jute from 'node-zookeeper-client/lib/jute/index.js';
import type { ClientAddress } from '../../../src/zookeeper/client-types.ts';
import { OPEN_ACL_UNSAFE, sync } from '../../../src/zookeeper/io/client.ts';
import { type RequestReply, readJuteString } from '../../../src/zookeeper/io/protocol.ts';
import { Session } from '../../../src/zookeeper/io/session.ts';
import type { RawRequest } from './requests.ts';

const { OP_CODES, protocol } = jute;

/** A znode to create. */
interface NewZnode {
  readonly path: string;
  readonly value: string;
}

/** A ZooKeeper session with the operations that the workload needs: versioned writes, child lists and multi. */
export class WorkloadSession {
  readonly #session: Session;

  private constructor(session: Session) {
    this.#session = session;
  }

  /** Opens a session. Returns undefined if the member does not accept it in time. */
  static async open(address: ClientAddress, timeoutMs: number): Promise<WorkloadSession | undefined> {
    const session = await Session.open({ ...address, timeoutMs });
    return 'kind' in session ? undefined : new WorkloadSession(session);
  }

  close(): Promise<void> {
    return this.#session.close();
  }

  /** Returns the body of the response. */
  send({ type, body }: RawRequest): Promise<RequestReply<Buffer>> {
    const payload = {
      byteLength: () => body.length,
      serialize: (to: Buffer, offset: number) => body.copy(to, offset),
    };
    return this.#session.request(type, payload as unknown as jute.Row, (bytes) => bytes);
  }

  /** Creates a znode and returns the path that the server assigned. */
  create({ path, value }: NewZnode, isSequential = false): Promise<RequestReply<string>> {
    const mode = isSequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
    const createRequest = new protocol.CreateRequest(path, Buffer.from(value), OPEN_ACL_UNSAFE, mode);
    return this.#session.request(OP_CODES.CREATE, createRequest, readJuteString);
  }

  /** Creates several znodes in one atomic transaction. */
  createAll(znodes: readonly NewZnode[]): Promise<RequestReply<void>> {
    const acls = OPEN_ACL_UNSAFE.map((acl) => ({ toRecord: () => acl }));
    const createOperations = znodes.map(({ path, value }) => ({
      type: OP_CODES.CREATE,
      path,
      data: Buffer.from(value),
      acls,
      mode: CreateMode.PERSISTENT,
    }));
    return this.#session.request(OP_CODES.MULTI, new jute.TransactionRequest(createOperations), (body) => {
      // The response starts with a MultiHeader. Its first field is the operation code on success, or -1 if
      // the transaction failed.
      if (body.readInt32BE(0) !== OP_CODES.CREATE)
        throw new RangeError('the multi request did not create all znodes');
    });
  }

  set({ path, value }: NewZnode, version: number): Promise<RequestReply<void>> {
    const setDataRequest = new protocol.SetDataRequest(path, Buffer.from(value), version);
    return this.#session.request(OP_CODES.SET_DATA, setDataRequest, () => undefined);
  }

  get(path: string): Promise<RequestReply<{ value: string; stat: Stat }>> {
    return this.#session.request(OP_CODES.GET_DATA, new protocol.GetDataRequest(path), (body) => {
      const response = new protocol.GetDataResponse();
      response.deserialize(body, 0);
      return { value: readJuteString(body), stat: response['stat'] as Stat };
    });
  }

  children(path: string): Promise<RequestReply<string[]>> {
    const request = new protocol.GetChildren2Request(path);
    return this.#session.request(OP_CODES.GET_CHILDREN2, request, (body) => {
      const response = new protocol.GetChildren2Response();
      response.deserialize(body, 0);
      return response['children'] as string[];
    });
  }

  /**
   * Makes the member catch up with the leader. If the result is true, later reads see every write that was
   * committed before the call.
   */
  async sync(): Promise<boolean> {
    return (await sync(this.#session, '/')).kind === 'done';
  }
}
