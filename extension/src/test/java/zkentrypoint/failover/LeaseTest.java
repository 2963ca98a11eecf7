package zkentrypoint.failover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the real {@link Lease} and {@link LeaderPings} over links that fail. Every follower leaves as early as it may. */
class LeaseTest {
    private static final int STEP_MS = 50;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void noLeaseOutlastsTheElectionOfASuccessor(int voters) {
        int successors = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            Ensemble ensemble = new Ensemble(voters);
            Random random = new Random(seed);
            while (ensemble.nowMs < 10_000 && !ensemble.canElectSuccessor()) {
                ensemble.step();
                if (random.nextInt(8) == 0) ensemble.injectFault(random);
            }
            if (!ensemble.canElectSuccessor()) continue;
            successors++;
            long electedMs = ensemble.nowMs;
            ensemble.followers.forEach(Follower::heal);
            for (int step = 0; step < 60; step++, ensemble.step()) {
                assertFalse(ensemble.lease.wasHeldSince(electedMs), "a stale read with the seed " + seed);
            }
        }
        assertTrue(successors > 100, "the faults rarely lead to an election");
    }

    @Test
    void aMajorityKeepsTheLease() {
        Ensemble ensemble = new Ensemble(3);
        ensemble.followers.getFirst().isCutIn = true;
        while (ensemble.nowMs < 5_000) {
            ensemble.step();
            assertTrue(ensemble.lease.wasHeldSince(ensemble.nowMs));
        }
        assertFalse(ensemble.followers.getLast().hasLeft);
    }

    @Test
    void aSoleVoterNeedsNoAnswer() {
        Ensemble ensemble = new Ensemble(1);
        ensemble.lease.renew();
        assertTrue(ensemble.lease.wasHeldSince(1_000_000));
    }

    @Test
    void aSyncingFollowerCountsUntilItsSyncEnds() {
        Ensemble ensemble = new Ensemble(3);
        Follower follower = ensemble.followers.getFirst();
        follower.recordSync(20_000);
        ensemble.lease.renew();
        assertTrue(ensemble.lease.wasHeldSince(19_000));
        ensemble.nowMs = 5_000;
        follower.recordEndOfSync(5_000);
        ensemble.lease.renew();
        assertFalse(ensemble.lease.wasHeldSince(5_000 + Lease.DURATION_MS));
    }

    private record Packet(long stamp, long arrivesMs) {}

    private static final class Follower extends Lease.Answers {
        final LeaderPings pings;
        final Queue<Packet> inbound = new ArrayDeque<>();
        final Queue<Packet> outbound = new ArrayDeque<>();
        boolean isCutIn;
        boolean isCutOut;
        boolean hasLeft;
        long delayMs;

        Follower(long id, LeaderPings pings) {
            super(id);
            this.pings = pings;
        }

        void heal() {
            isCutIn = false;
            isCutOut = false;
            delayMs = 0;
        }
    }

    private static final class Ensemble {
        final List<Follower> followers = new ArrayList<>();
        final int voters;
        final Lease lease;
        long nowMs;

        Ensemble(int voters) {
            this.voters = voters;
            lease = new Lease(() -> nowMs, loyalIds -> 2 * (voters - 1 - loyalIds.size()) > voters, followers);
            for (int id = 1; id < voters; id++) {
                followers.add(new Follower(id, new LeaderPings(() -> nowMs)));
            }
        }

        boolean canElectSuccessor() {
            return 2 * followers.stream().filter(follower -> follower.hasLeft).count() > voters;
        }

        void injectFault(Random random) {
            Follower follower = followers.get(random.nextInt(followers.size()));
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> follower.isCutIn = true;
                case 3 -> follower.isCutOut = true;
                case 4 -> follower.delayMs = random.nextInt(1_500);
                case 5 -> restart(follower);
                default -> follower.heal();
            }
        }

        private void restart(Follower follower) {
            follower.hasLeft = true;
            follower.recordClose(nowMs);
            lease.renew();
        }

        void step() {
            nowMs += STEP_MS;
            for (Follower follower : followers) {
                long stamp = Ping.stamp(lease.now(), lease.getAgeMs()) | Ping.MAY_LEAVE;
                if (nowMs % Ping.INTERVAL_MS == 0) follower.inbound.add(new Packet(stamp, nowMs + follower.delayMs));
                while (!follower.hasLeft && !follower.isCutIn && hasArrived(follower.inbound)) {
                    long received = follower.inbound.remove().stamp;
                    follower.pings.recordPing(received);
                    follower.outbound.add(new Packet(received, nowMs + follower.delayMs));
                }
                while (!follower.isClosed && !follower.isCutOut && hasArrived(follower.outbound)) {
                    follower.recordAnswer(follower.outbound.remove().stamp);
                    lease.renew();
                }
                follower.pings.leave(() -> follower.hasLeft = true);
            }
        }

        private boolean hasArrived(Queue<Packet> packets) {
            return !packets.isEmpty() && packets.element().arrivesMs <= nowMs;
        }
    }
}
