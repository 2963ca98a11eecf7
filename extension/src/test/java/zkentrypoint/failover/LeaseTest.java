package zkentrypoint.failover;

import static org.junit.jupiter.api.Assertions.*;

import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the guarantees of the lease under random faults, and then each rule at its limit. */
class LeaseTest {
    private final Ensemble three = new Ensemble(3, 0, 6_000);
    private final LeaseKeeper lease = three.lease;
    private final Ensemble.Learner first = three.learners.getFirst(), second = three.learners.getLast();

    @ParameterizedTest
    @CsvSource({"3, 3000, 700", "3, 12000, 700", "4, 3000, 700", "5, 6000, 700", "3, 30000, 2500"})
    void noFaultsLeadToAStaleReadOrToTwoHoldersOfALock(int voters, int timeoutMs, int maxDelayMs) {
        int elections = 0;
        for (int seed = 0; seed < 200; seed++) {
            Ensemble ensemble = new Ensemble(voters, 1, timeoutMs);
            Random random = new Random(seed);
            // The others stay with the old leader, as on its side of a partition.
            for (var learner : ensemble.learners) learner.isEager = learner.id < voters && random.nextInt(4) > 0;
            long electedMs = Integer.MAX_VALUE;
            while (ensemble.nowMs < 20_000) {
                ensemble.run(Link.STEP_MS);
                if (random.nextInt(4 + seed % 20) == 0) injectFault(ensemble, random, maxDelayMs);
                var left = ensemble.learners.stream().filter(it -> it.hasLeft).map(it -> it.id);
                if (ensemble.isQuorum(left.toList())) electedMs = Math.min(electedMs, ensemble.nowMs);
                assertFalse(ensemble.lease.wasHeldSince(electedMs), "a stale read with the seed " + seed);
                // A client may notice only after two thirds of its timeout that it has been disconnected.
                long successorExpiresMs = electedMs + ensemble.getGraceMs() + timeoutMs / 3;
                // The rules for sessions assume that a ping takes less than a second.
                for (long id : maxDelayMs < 1_000 ? ensemble.connectedClients : Set.<Long>of()) {
                    long expiresMs = Math.min(ensemble.expiries.get(id), successorExpiresMs);
                    assertTrue(ensemble.nowMs < expiresMs, "two holders with the seed " + seed);
                }
            }
            if (electedMs < 20_000) elections++;
        }
        assertTrue(elections > 20, "the faults rarely lead to an election");
    }

    private static void injectFault(Ensemble ensemble, Random random, int maxDelayMs) {
        var learner = ensemble.learners.get(random.nextInt(ensemble.learners.size()));
        switch (random.nextInt(30)) {
            case 0 -> learner.disconnect();
            case 1, 2, 3, 4 -> learner.delayMs = random.nextInt(maxDelayMs);
            default -> {
                learner.isCutIn = random.nextBoolean();
                learner.isCutOut = random.nextInt(3) == 0;
            }
        }
    }

    @Test
    void aMajorityKeepsTheLeaseAndItsClients() {
        three.run(50);
        first.isCutIn = second.isEager = true;
        for (; three.nowMs < 20_000; three.run(50)) assertTrue(lease.wasHeldSince(three.nowMs));
        assertEquals(Set.of(0L, 2L), three.connectedClients);
        assertEquals(0, lease.getLapsedMs());
    }

    @Test
    void linksThatAreSlowerThanTheLeaseDelayASyncAndDisconnectNobody() {
        first.delayMs = second.delayMs = 700;
        three.run(20_000);
        assertFalse(lease.wasHeldSince(20_000));
        three.run(1_400);
        assertTrue(lease.wasHeldSince(20_000));
        assertEquals(3, three.connectedClients.size());
    }

    @Test
    void noAnswerIsNeededByASoleVoterOrWithoutDeadNodeDetection() {
        assertTrue(new Ensemble(1, 1, 6_000).lease.wasHeldSince(1_000_000));
        three.hasLease = false;
        assertTrue(lease.wasHeldSince(1_000_000));
    }

    @Test
    void aSyncingFollowerCountsUntilItsSyncEndsOrInitLimitHasPassed() {
        lease.addLearner(1, first);
        assertTrue(lease.isSyncing(first) && lease.wasHeldSince(9_999));
        assertFalse(lease.wasHeldSince(10_000));
        three.nowMs = 5_000;
        lease.recordEndOfSync(first);
        assertFalse(lease.isSyncing(first) || lease.wasHeldSince(6_000));
    }

    @Test
    void aFollowerOutwaitsTheLeaseByAMargin() {
        three.run(50);
        three.nowMs += 1_299;
        assertFalse(first.pings.leave(() -> {}));
        three.nowMs++;
        assertTrue(first.pings.leave(() -> {}));
    }

    @Test
    void nobodyLeavesEarlyWhileAMemberWouldKeepServing() {
        second.isObserverMaster = true;
        three.run(500);
        second.disconnect();
        three.run(500);
        three.nowMs += 5_000;
        assertFalse(first.pings.leave(() -> {}));
        three.learners.remove(second);
        three.timeouts.remove(second.id);
        assertTrue(Ping.hasFlag(lease.stampPing(first), Ping.MAY_LEAVE));
    }

    @ParameterizedTest
    @CsvSource({"0, 8050", "2050, 6050"})
    void onlyANewLeaderGivesGraceAfterAFollowerHasLeftEarlyAndOnlyOnce(long startMs, long expiryMs) {
        three.nowMs = startMs;
        three.timeouts.put(9L, 6_000);
        three.touch(9, (int) (6_050 - startMs));
        first.departure.recordLeaving();
        // No learner has reported this session, so a silent one does not shorten its grace either.
        second.isCutOut = true;
        three.run(3_000);
        assertEquals(expiryMs, three.expiries.get(9L));
    }

    @ParameterizedTest
    @CsvSource({"6000, 3000", "3000, 6000"})
    void aResumedSessionIsRenewedByTheLongerOfItsTimeouts(int firstMs, int resumedMs) {
        three.timeouts.put(9L, firstMs);
        lease.recordSession(first, 9, resumedMs);
        first.isCutOut = true;
        three.run(250);
        first.isCutIn = true;
        three.run(5_000);
        assertEquals(1_050 + 6_000 + 1_000, three.expiries.get(9L));
        // Answers that were held up say nothing about the time since, so the session is still renewed.
        first.isCutOut = false;
        three.run(2_000);
        assertEquals(6_350 + 6_000 + 1_000, three.expiries.get(9L));
    }

    @Test
    void theFirstPingAfterAnAnswerIsUnmarkedAndBringsARenewal() {
        LearnerSessions sessions = new LearnerSessions(three);
        sessions.recordReport(9, 6_000, 0);
        sessions.recordAnswer(0);
        sessions.step(three.nowMs = 2_000, 0);
        assertEquals(List.of(false, true), List.of(sessions.markPing(), sessions.markPing()));
        sessions.step(three.nowMs = 3_000, 0);
        sessions.step(three.nowMs = 4_000, 0);
        assertEquals(3_000 + 6_000 + 1_000, three.expiries.get(9L));
    }

    @Test
    void aFlappingLinkKeepsNoDeadClientsSessionAlive() {
        three.connectedClients.remove(first.id);
        for (; three.nowMs < 15_000; three.run(1_500)) first.isCutOut = !first.isCutOut;
        assertTrue(three.expiries.get(first.id) < three.nowMs);
    }
}
