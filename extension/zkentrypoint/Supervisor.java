package zkentrypoint;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.Vote;
import org.slf4j.LoggerFactory;

/**
 * Asks the supervisor before a sync can discard data (src/supervisor/jvm/extension-questions.ts). No answer counts as yes, so
 * with a paused supervisor the server behaves like plain ZooKeeper.
 */
final class Supervisor {
  private static final boolean IS_LISTENING = Boolean.getBoolean("zkentrypoint.asksSupervisor");
  /** Tests set this to get a leader whose data is marked. */
  private static final boolean WINS_TIES = Boolean.getBoolean("zkentrypoint.winsTies");
  private static final long ELECTION_TIMEOUT_MS = 4_500;
  private static final long TIE_TIMEOUT_MS = 500;
  private static final long RETRY_DELAY_MS = 1_000;
  private static final BlockingQueue<String> ANSWERS = new LinkedBlockingQueue<>();
  private static long questionCount;
  /** The last transaction that this server has applied while it was in a quorum. */
  static volatile long committed;

  private Supervisor() {}

  /** Returns an election that is repeated until the supervisor accepts its winner. */
  static Election guard(Election election, ExtendedServer.Peer peer) {
    return new Election() {
      @Override
      public Vote lookForLeader() throws InterruptedException {
        reportCommitted();
        for (; ; Thread.sleep(RETRY_DELAY_MS)) {
          Vote vote = peer.stepDown.lookForLeader(election);
          if (vote == null || !peer.isRunning()) return vote;
          // The other servers may ask for this server's vote in the meantime.
          peer.setCurrentVote(vote);
          // A leader does not wait for the answer. Its question only makes the supervisor record the new epoch at once.
          boolean isLeader = peer.getPeerState() == QuorumPeer.ServerState.LEADING;
          long timeoutMs = isLeader ? 0 : Math.min(ELECTION_TIMEOUT_MS, getTimeLimitMs(peer));
          if (allows("elected " + vote.getId(), timeoutMs)) return vote;
          peer.setPeerState(QuorumPeer.ServerState.LOOKING);
        }
      }

      @Override
      public void shutdown() {
        election.shutdown();
      }
    };
  }

  /** A server without a quorum does not answer srvr, so the supervisor cannot ask for this. */
  private static void reportCommitted() {
    if (IS_LISTENING && committed != 0) System.err.print("zk-entrypoint question 0: committed " + Long.toUnsignedString(committed) + "\n");
  }

  static boolean allowsWinningTies(long formerLeader) {
    return WINS_TIES || allows("tie " + Math.max(0, formerLeader), TIE_TIMEOUT_MS);
  }

  static boolean allowsTruncation(long zxid, QuorumPeer peer) {
    return allows("truncate " + Long.toUnsignedString(zxid), getTimeLimitMs(peer));
  }

  static boolean allowsSnapshot(QuorumPeer peer) {
    // With observerMasterPort, an observer syncs from a follower.
    long sender = peer.observer != null ? peer.observer.getLearnerMasterId() : -1;
    return !IS_LISTENING || allows("snapshot " + (sender >= 0 ? sender : peer.getCurrentVote().getId()), getTimeLimitMs(peer));
  }

  /** Leaves most of initLimit to the sync itself. */
  private static long getTimeLimitMs(QuorumPeer peer) {
    return (long) peer.getTickTime() * peer.getInitLimit() / 4;
  }

  private static synchronized boolean allows(String question, long timeoutMs) {
    if (!IS_LISTENING) return true;
    String prefix = ++questionCount + " ";
    System.err.print("zk-entrypoint question " + questionCount + ": " + question + "\n");
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    try {
      for (String answer; (answer = ANSWERS.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) != null; ) {
        if (answer.startsWith(prefix)) return !answer.equals(prefix + "no");
      }
      if (timeoutMs > 0) LoggerFactory.getLogger(Supervisor.class).warn("Continuing without the supervisor's answer to: {}", question);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  /** Reads the supervisor's answers, and its requests to give up the leadership. */
  static void listen(StepDown stepDown) {
    if (!IS_LISTENING) return;
    Runtime.getRuntime().addShutdownHook(new Thread(Supervisor::reportCommitted));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    ExtendedServer.startDaemon("SupervisorInput", () -> input.lines().forEach(line -> {
      if (line.equals("step-down")) ExtendedServer.startDaemon("StepDown", stepDown::disconnectLearners);
      else ANSWERS.add(line);
    }));
  }
}
