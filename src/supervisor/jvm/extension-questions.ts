/**
 * The Java extension asks before it lets ZooKeeper follow a leader or truncate its log (Supervisor.java). Java 11 has no
 * Unix sockets, so it writes the question to its stderr, and reads the answer from its stdin.
 */

/** The flag that makes the extension ask. */
export const ASK_FLAG = '-Dzkentrypoint.asksSupervisor=true';

const QUESTION_PATTERN = /zk-entrypoint question (\d+): (elected|truncate|committed) (\d+)\n/g;

export interface QuestionHandler {
  /** `leaderId` is this member's own id if it has won the election. Never rejects. */
  mayFollow(leaderId: number): Promise<boolean>;
  /** `zxid` is the last transaction that would remain. Never rejects. */
  mayTruncate(zxid: bigint): Promise<boolean>;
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
    const answer =
      topic === 'elected' ? handler.mayFollow(Number(value)) : handler.mayTruncate(BigInt(value));
    void answer.then((isAllowed) => reply(`${id} ${isAllowed ? 'yes' : 'no'}\n`));
    return '';
  });
  return Buffer.from(rest, 'latin1');
}
