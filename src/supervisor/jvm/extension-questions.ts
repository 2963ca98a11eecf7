/**
 * The Java extension asks before it lets ZooKeeper follow a leader or discard data (Supervisor.java). Java 11 has no
 * Unix sockets, so it writes the question to its stderr, and reads the answer from its stdin.
 */

/** The flag that makes the extension ask. */
export const ASK_FLAG = '-Dzkentrypoint.asksSupervisor=true';

/** The line on the JVM's stdin that makes a leader give way (StepDown.java). */
export const STEP_DOWN_REQUEST = 'step-down\n';

const QUESTION_PATTERN = /zk-entrypoint question (\d+): (tie|elected|truncate|snapshot|committed) (\d+)\n/g;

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

/** Answers the questions in a chunk of the JVM's stderr, and returns the rest of the chunk. */
export function answerQuestions(
  chunk: Buffer,
  handler: QuestionHandler,
  reply: (line: string) => void,
): Buffer {
  const rest = chunk.toString('latin1').replaceAll(QUESTION_PATTERN, (_, id, topic, value) => {
    if (topic === 'committed') {
      handler.noteCommitted(BigInt(value));
      return '';
    }
    void ask(handler, topic, value).then((isAllowed) => reply(`${id} ${isAllowed ? 'yes' : 'no'}\n`));
    return '';
  });
  return Buffer.from(rest, 'latin1');
}

async function ask(handler: QuestionHandler, topic: string, value: string): Promise<boolean> {
  if (topic === 'tie') return handler.mayWinTie?.(Number(value)) ?? true;
  if (topic === 'elected') return handler.mayFollow(Number(value));
  if (topic === 'truncate') return handler.mayTruncate(BigInt(value));
  return handler.mayReceiveSnapshot?.(Number(value)) ?? true;
}
