package zkentrypoint.support;

import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.annotation.concurrent.GuardedBy;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.slf4j.LoggerFactory;

/**
 * Asks the supervisor before a sync can discard data (src/supervisor/jvm/extension-questions.ts). Questions go to
 * stderr, and answers come from stdin. No answer counts as yes, so with a paused supervisor the server behaves like
 * plain ZooKeeper. Only {@link #confirmFallback} waits for as long as it takes.
 *
 * <p>Threads: the QuorumPeer asks, or at startup the main thread, under the monitor of this object. The thread
 * SupervisorInput queues the answers.
 */
public final class Supervisor {
    private static final long ELECTION_TIMEOUT_MS = 4_500;
    private static final long TIE_TIMEOUT_MS = 500;
    private static final long FALLBACK_REPEAT_MS = 60_000;

    private final boolean isListening;
    private final PrintStream questions;
    private final Runnable halt;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    @GuardedBy("this")
    private long questionCount;
    /** The last transaction that this server has applied while it was in a quorum. The CommitProcessor writes it. */
    private volatile long committedZxid;

    /** {@code halt} ends the JVM. */
    public Supervisor(boolean isListening, PrintStream questions, Runnable halt) {
        this.isListening = isListening;
        this.questions = questions;
        this.halt = halt;
    }

    /** Starts to read the supervisor's answers, and its requests. */
    public void listen(InputStream stream, Map<String, Runnable> requests) {
        if (!isListening) return;
        Runtime.getRuntime().addShutdownHook(new Thread(this::reportCommitted));
        BufferedReader input = new BufferedReader(new InputStreamReader(stream, StandardCharsets.US_ASCII));
        Daemons.start(
                "SupervisorInput",
                () -> input.lines()
                        .forEach(line -> requests.getOrDefault(line, () -> answers.add(line))
                                .run()));
    }

    public void recordCommitted(long zxid) {
        committedZxid = zxid;
    }

    /** A server without a quorum does not answer srvr, so the supervisor cannot ask for this. */
    public void reportCommitted() {
        if (isListening && committedZxid != 0) print(0, "committed " + Long.toUnsignedString(committedZxid));
    }

    /** Ends the JVM unless the logs after this snapshot are complete. ZooKeeper might catch an exception, and vote. */
    public synchronized void confirmFallback(long snapshotZxid) {
        if (!isListening) return;
        questionCount++;
        try {
            String answer = null;
            // The supervisor can miss a question in a backed-up pipe. If it has died, repeating the question fails.
            while (answer == null && !questions.checkError()) {
                print(questionCount, "fallback " + Long.toUnsignedString(snapshotZxid));
                answer = awaitAnswer(questionCount, FALLBACK_REPEAT_MS);
            }
            if ("yes".equals(answer)) return;
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
        }
        halt.run();
    }

    /** A leader does not wait for the answer. Its question only makes the supervisor record the new epoch at once. */
    public boolean allowsLeader(long leaderId, QuorumPeer peer) {
        boolean isLeader = peer.getPeerState() == QuorumPeer.ServerState.LEADING;
        long timeoutMs = isLeader ? 0 : Math.min(ELECTION_TIMEOUT_MS, getTimeLimitMs(peer));
        return ask("elected " + leaderId, timeoutMs);
    }

    public boolean allowsWinningTies(long formerLeaderId) {
        return ask("tie " + Math.max(0, formerLeaderId), TIE_TIMEOUT_MS);
    }

    public boolean allowsTruncation(long zxid, QuorumPeer peer) {
        return ask("truncate " + Long.toUnsignedString(zxid), getTimeLimitMs(peer));
    }

    public boolean allowsSnapshot(QuorumPeer peer) {
        // With observerMasterPort, an observer syncs from a follower.
        long masterId = peer.observer != null ? peer.observer.getLearnerMasterId() : -1;
        if (!isListening) return true;
        long senderId = masterId >= 0 ? masterId : peer.getCurrentVote().getId();
        return ask("snapshot " + senderId, getTimeLimitMs(peer));
    }

    /** Leaves most of initLimit to the sync itself. */
    private static long getTimeLimitMs(QuorumPeer peer) {
        return (long) peer.getTickTime() * peer.getInitLimit() / 4;
    }

    /** Returns false only if the supervisor says no in time. */
    private synchronized boolean ask(String question, long timeoutMs) {
        if (!isListening) return true;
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
    private @Nullable String awaitAnswer(long number, long timeoutMs) throws InterruptedException {
        String prefix = number + " ";
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            String line = answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (line == null) return null;
            if (line.startsWith(prefix)) return line.substring(prefix.length());
        }
    }

    /** One call writes the whole line, so that no other output can end up in it. */
    private void print(long number, String question) {
        questions.print("zk-entrypoint question " + number + ": " + question + "\n");
    }
}
