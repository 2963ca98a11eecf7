package zkentrypoint.failover;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.annotation.concurrent.GuardedBy;

/**
 * The sessions that a leader has recently heard of over one learner's connection. If the learner falls silent, they must
 * last until it has disconnected their clients ({@link ClientCutoff}). docs/design/extension.md explains the rule.
 * Times are those of {@link Lease#now}.
 *
 * <p>Threads: any thread may record and ask. Only the DeadNodeWatch calls {@link #step} and {@link #forgetQuiet}.
 */
final class LearnerSessions {
    /** Allows for the delay of the last ping without {@link Ping#UNHEARD}, and for the disconnect itself. */
    private static final int MARGIN_MS = 1_000;

    private final Sessions server;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    /** When the last answer arrived. On a slow link, that is much later than when its ping was sent. */
    @GuardedBy("this")
    private long heardMs;

    @GuardedBy("this")
    private boolean isSilent;

    @GuardedBy("this")
    private boolean hasNewAnswer;

    @GuardedBy("this")
    private boolean needsRenewal;

    LearnerSessions(Sessions server) {
        this.server = server;
    }

    synchronized void recordAnswer(long nowMs) {
        heardMs = nowMs;
        hasNewAnswer = true;
    }

    /** The learner has created or resumed the session, or has had a request or a ping from its client. */
    void recordReport(long sessionId, int timeoutMs, long nowMs) {
        reports.put(sessionId, new Report(nowMs, timeoutMs));
    }

    /**
     * Decides whether the ping that is about to be sent gets {@link Ping#UNHEARD}. The first after an answer never does,
     * because on a slow link, each ping can follow a proposal that takes longer than the silence.
     */
    synchronized boolean markPing() {
        boolean isSpared = hasNewAnswer;
        hasNewAnswer = false;
        needsRenewal |= isSpared;
        return isSilent && !isSpared;
    }

    /** A silent learner needs one renewal after its last unmarked ping. */
    private synchronized boolean takeRenewal(long nowMs) {
        isSilent = nowMs - heardMs > Lease.DURATION_MS;
        boolean isDue = isSilent && needsRenewal;
        needsRenewal = !isSilent;
        return isDue;
    }

    /** Renews the sessions if that is due. {@code answeredMs} is when the last answered ping was sent. */
    void step(long nowMs, long answeredMs) {
        if (!takeRenewal(nowMs)) return;
        forgetQuiet(answeredMs);
        Map<Long, Integer> firstTimeouts = server.getFirstTimeouts();
        reports.forEach((sessionId, report) -> {
            // A resumed session can have another timeout, but the learner goes by the first.
            int timeoutMs = Math.max(report.timeoutMs, firstTimeouts.getOrDefault(sessionId, 0));
            server.touch(sessionId, timeoutMs + MARGIN_MS);
        });
    }

    /** A connected client sends a ping every third of its timeout. A flapping link must not keep the others alive. */
    void forgetQuiet(long answeredMs) {
        reports.values().removeIf(report -> answeredMs - report.atMs > 2L * report.timeoutMs / 3);
    }

    private record Report(long atMs, int timeoutMs) {}
}
