package zkentrypoint.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LeaderPingsTest {
    private long nowMs;
    private final LeaderPings pings = new LeaderPings(() -> nowMs);

    @Test
    void theLeaseAgesFromWhatTheLastPingSaid() {
        pings.recordPing(Ping.stamp(0, 700));
        nowMs = 500;
        assertEquals(1_200, pings.getLeaseAgeMs());
    }

    @Test
    void aLeaderThatHearsNothingCountsAsSilent() {
        nowMs = 2_000;
        pings.recordPing(Ping.stamp(1_000, 0));
        // This ping was sent 2 s later, so the first one must have been held up.
        nowMs = 3_000;
        pings.recordPing(Ping.stamp(3_000, 0) | Ping.UNHEARD);
        assertEquals(2_000, pings.getSilenceMs());
    }
}
