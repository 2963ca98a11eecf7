/**
 * The Java extension asks before it lets ZooKeeper use an older snapshot, follow a leader or discard data
 * (Supervisor.java). It writes the question to its stderr, and reads the answer from its stdin.
 */

/** The flag that makes the extension ask. */
export const ASK_FLAG = '-Dzkentrypoint.asksSupervisor=true';

const QUESTION_PATTERN =
  /zk-entrypoint question (\d+): (fallback|tie|elected|truncate|snapshot|committed) (\d+)\n/g;

export interface QuestionHandler {
  /** Asked before an election: may this member win against one that has the same transactions? Never rejects. */
  mayWinTie?(formerLeaderId: number): Promise<boolean>;
  /** `leaderId` is this member's own id if it has won the election. Never rejects. */
  mayFollow(leaderId: number): Promise<boolean>;
  /** `zxid` is the last transaction that would remain. Never rejects. */
  mayTruncate(zxid: bigint): Promise<boolean>;
  /** Asked before a snapshot replaces the local data. An observer may get it from a follower. Never rejects. */
  mayReceiveSnapshot?(senderId: number): Promise<boolean>;
  /** Called when the server leaves its quorum or exits. It expects no answer. */
  noteCommitted(zxid: bigint): void;
}

interface FallbackHandler {
  /** Asked if ZooKeeper has loaded a snapshot other than the newest. The server waits for the answer. Never rejects. */
  mayFallBack(loadedZxid: bigint): Promise<boolean>;
}

export interface QuestionHandlers {
  readonly quorum: QuestionHandler;
  readonly storage: FallbackHandler;
}

/** Answers the questions in a chunk of the JVM's stderr, and returns the rest of the chunk. */
export function answerQuestions(
  chunk: Buffer,
  handlers: QuestionHandlers,
  reply: (line: string) => void,
): Buffer {
  const rest = chunk.toString('latin1').replaceAll(QUESTION_PATTERN, (_, id, topic, value) => {
    if (topic === 'committed') {
      handlers.quorum.noteCommitted(BigInt(value));
      return '';
    }
    void ask(handlers, topic, value).then((isAllowed) => reply(`${id} ${isAllowed ? 'yes' : 'no'}\n`));
    return '';
  });
  return Buffer.from(rest, 'latin1');
}

async function ask({ quorum, storage }: QuestionHandlers, topic: string, value: string): Promise<boolean> {
  if (topic === 'fallback') return storage.mayFallBack(BigInt(value));
  if (topic === 'tie') return quorum.mayWinTie?.(Number(value)) ?? true;
  if (topic === 'elected') return quorum.mayFollow(Number(value));
  if (topic === 'truncate') return quorum.mayTruncate(BigInt(value));
  return quorum.mayReceiveSnapshot?.(Number(value)) ?? true;
}
