package zkentrypoint.support;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.LoggerFactory;

/**
 * Asks the supervisor before a sync can discard data (src/supervisor/jvm/extension-questions.ts). Questions go to
 * stderr, and answers come from stdin. No answer counts as yes, so with a paused supervisor the server behaves like
 * plain ZooKeeper. Only {@link #confirmFallback} waits for as long as it takes.
 *
 * <p>Threads: the QuorumPeer asks, or at startup the main thread, under the monitor of this class. The thread
 * SupervisorInput queues the answers.
 */
public final class Supervisor {
    private static final boolean IS_LISTENING = Boolean.getBoolean("zkentrypoint.asksSupervisor");
    /** Tests set this to get a leader whose data is marked. */
    private static final boolean WINS_TIES = Boolean.getBoolean("zkentrypoint.winsTies");

    private static final long ELECTION_TIMEOUT_MS = 4_500;
    private static final long TIE_TIMEOUT_MS = 500;
    private static final long FALLBACK_REPEAT_MS = 60_000;
    private static final BlockingQueue<String> ANSWERS = new LinkedBlockingQueue<>();

    /** Numbers the questions. Guarded by the monitor of this class. */
    private static long questionCount;
    /** The last transaction that this server has applied while it was in a quorum. The CommitProcessor writes it. */
    private static volatile long committedZxid;

    private Supervisor() {}

    /** Starts to read the supervisor's answers, and its requests. */
    public static void listen(Map<String, Runnable> requests) {
        if (!IS_LISTENING) return;
        Runtime.getRuntime().addShutdownHook(new Thread(Supervisor::reportCommitted));
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
        Daemons.start(
                "SupervisorInput",
                () -> input.lines()
                        .forEach(line -> requests.getOrDefault(line, () -> ANSWERS.add(line))
                                .run()));
    }

    public static void recordCommitted(long zxid) {
        committedZxid = zxid;
    }

    /** A server without a quorum does not answer srvr, so the supervisor cannot ask for this. */
    public static void reportCommitted() {
        if (IS_LISTENING && committedZxid != 0) print(0, "committed " + Long.toUnsignedString(committedZxid));
    }

    /** Ends the JVM unless the logs after this snapshot are complete. ZooKeeper might catch an exception, and vote. */
    public static synchronized void confirmFallback(long snapshotZxid) {
        if (!IS_LISTENING) return;
        questionCount++;
        try {
            String answer = null;
            // The supervisor can miss a question in a backed-up pipe. If it has died, repeating the question fails.
            while (answer == null && !System.err.checkError()) {
                print(questionCount, "fallback " + Long.toUnsignedString(snapshotZxid));
                answer = awaitAnswer(questionCount, FALLBACK_REPEAT_MS);
            }
            if ("yes".equals(answer)) return;
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(1);
    }

    /** A leader does not wait for the answer. Its question only makes the supervisor record the new epoch at once. */
    public static boolean allowsLeader(long leaderId, QuorumPeer peer) {
        boolean isLeader = peer.getPeerState() == QuorumPeer.ServerState.LEADING;
        long timeoutMs = isLeader ? 0 : Math.min(ELECTION_TIMEOUT_MS, getTimeLimitMs(peer));
        return ask("elected " + leaderId, timeoutMs);
    }

    public static boolean allowsWinningTies(long formerLeaderId) {
        return WINS_TIES || ask("tie " + Math.max(0, formerLeaderId), TIE_TIMEOUT_MS);
    }

    public static boolean allowsTruncation(long zxid, QuorumPeer peer) {
        return ask("truncate " + Long.toUnsignedString(zxid), getTimeLimitMs(peer));
    }

    public static boolean allowsSnapshot(QuorumPeer peer) {
        // With observerMasterPort, an observer syncs from a follower.
        long masterId = peer.observer != null ? peer.observer.getLearnerMasterId() : -1;
        if (!IS_LISTENING) return true;
        long senderId = masterId >= 0 ? masterId : peer.getCurrentVote().getId();
        return ask("snapshot " + senderId, getTimeLimitMs(peer));
    }

    /** Leaves most of initLimit to the sync itself. */
    private static long getTimeLimitMs(QuorumPeer peer) {
        return (long) peer.getTickTime() * peer.getInitLimit() / 4;
    }

    /** Returns false only if the supervisor says no in time. */
    private static synchronized boolean ask(String question, long timeoutMs) {
        if (!IS_LISTENING) return true;
        questionCount++;
        print(questionCount, question);
        try {
            String answer = awaitAnswer(questionCount, timeoutMs);
            if (answer != null) return !answer.equals("no");
            if (timeoutMs > 0) {
                LoggerFactory.getLogger(Supervisor.class)
                        .warn("Continuing without the supervisor's answer to: {}", question);
            }
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    /** Skips late answers to earlier questions. Returns null after the timeout. */
    private static String awaitAnswer(long number, long timeoutMs) throws InterruptedException {
        String prefix = number + " ";
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            String line = ANSWERS.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) return null;
            if (line.startsWith(prefix)) return line.substring(prefix.length());
        }
    }

    /** One call writes the whole line, so that no other output can end up in it. */
    private static void print(long number, String question) {
        System.err.print("zk-entrypoint question " + number + ": " + question + "\n");
    }
}
