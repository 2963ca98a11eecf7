package zkentrypoint.failover;

import java.util.Collection;
import java.util.Set;
import zkentrypoint.support.Nullable;

/** What the rules of a failover need to know about this server. Any thread may call it. */
public interface Member {
    /** The default of syncLimit. */
    int MAX_GRACE_TICKS = 5;

    /** Reads a monotonic clock. */
    long nowMs();

    long getServerId();

    int getTickTime();

    int getInitLimit();

    int getSyncLimit();

    /** Checks whether dead node detection is on. Without it, there is no lease. */
    boolean detectsDeadNodes();

    Set<Long> listVoters();

    /** Checks whether the server is a voter or an observer. */
    boolean viewContains(Long id);

    /** Checks whether the voters among these servers are a quorum. */
    boolean isQuorum(Collection<Long> ids);

    /** Returns null unless this server leads. */
    @Nullable
    Leadership getLeadership();

    default long getInitLimitMs() {
        return (long) getTickTime() * getInitLimit();
    }

    default long getSyncLimitMs() {
        return (long) getTickTime() * getSyncLimit();
    }

    /** How long the timeouts of the sessions are put off after an early election: syncLimit, but at most its default. */
    default int getGraceMs() {
        return Math.min(getSyncLimit(), MAX_GRACE_TICKS) * getTickTime();
    }

    /** One term of this server as the leader. */
    interface Leadership {
        LeaseKeeper getLease();

        boolean hasLearners();

        void disconnectLearners();
    }
}
