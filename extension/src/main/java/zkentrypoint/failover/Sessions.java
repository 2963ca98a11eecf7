package zkentrypoint.failover;

import java.util.Map;

/** The sessions that a leader expires. Any thread may call it. */
public interface Sessions {
    /** Returns the timeout with which each session was created, by its id. */
    Map<Long, Integer> getFirstTimeouts();

    /** Makes the session expire after this time from now, and returns false if it has ended. */
    boolean touch(long sessionId, int timeoutMs);

    int getMaxSessionTimeout();
}
