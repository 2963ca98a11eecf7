package zkentrypoint.failover;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Requests that wait without blocking a thread. Each holds up only the later requests of the same sender.
 *
 * <p>Threads: a request is released by whichever thread first finds it ready, always under the monitor of this object.
 * That thread is one of these:
 *
 * <ul>
 *   <li>The one that adds it: the RequestThrottler, a LearnerHandler, or a thread that reads a client's connection.
 *   <li>A LearnerHandler that has read the answer to a ping.
 *   <li>The CommitProcessor, after it has applied a transaction.
 *   <li>The {@link DeadNodeWatch}, at each step.
 *   <li>The ProposalPacer, when it stops holding writes.
 * </ul>
 *
 * <p>None of them holds another lock of the extension at that point, nor the monitor of the Leader. {@link
 * Entry#release} takes ZooKeeper's own locks, such as those of the session tracker, so code that holds one of those
 * must not call this class.
 */
public final class WaitingRequests {
    /** A request that may have to wait. Both methods are called under the monitor of the {@link WaitingRequests}. */
    public interface Entry {
        boolean isReady();

        /** Passes the request on to ZooKeeper. Called once. */
        void release();
    }

    /** Identifies a sequence of requests that must stay in order. Different kinds have identities of different classes. */
    public record Sender(Object identity) {
        /**
         * All returning sessions share one queue, because an ObserverMaster expects the answers in order, and the last
         * request of a session sets its owner.
         */
        public static final Sender RETURNING_SESSIONS = new Sender(new Object());

        /** A session of one of the leader's own clients. */
        public static Sender ofSession(long sessionId) {
            return new Sender(sessionId);
        }

        /** A learner, which is the owner of the requests that it forwards (Request.getOwner). */
        public static Sender ofLearner(Object owner) {
            return new Sender(owner);
        }
    }

    /**
     * The map is changed, and each queue is used, only under the monitor. The keys may be read without it. A key stays
     * until its last request has been released, so a later request cannot overtake that one.
     */
    private final Map<Sender, Queue<Entry>> queues = new ConcurrentHashMap<>();

    public boolean has(Sender sender) {
        return queues.containsKey(sender);
    }

    /** Queues a request, and releases it at once if it is ready and none is ahead of it. */
    public synchronized void add(Sender sender, Entry entry) {
        queues.computeIfAbsent(sender, unused -> new ArrayDeque<>()).add(entry);
        release(sender);
    }

    /** Releases the requests that have become ready. */
    public void releaseAll() {
        if (queues.isEmpty()) return;
        for (Sender sender : queues.keySet()) {
            release(sender);
        }
    }

    private synchronized void release(Sender sender) {
        Queue<Entry> queue = queues.get(sender);
        if (queue == null) return;
        while (!queue.isEmpty() && queue.peek().isReady()) {
            Entry entry = queue.remove();
            entry.release();
        }
        if (queue.isEmpty()) queues.remove(sender);
    }
}
