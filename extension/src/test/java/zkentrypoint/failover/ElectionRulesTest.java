package zkentrypoint.failover;

import static org.junit.jupiter.api.Assertions.*;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.Election;
import org.apache.zookeeper.server.quorum.Vote;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a leader gives way, when a follower leaves it, and who may win the next election. */
class ElectionRulesTest {
    private final Ensemble three = new Ensemble(3, 0, 6_000);
    private final StepDown stepDown = new StepDown(three, Runnable::run);
    private final Candidacy candidacy = new Candidacy(three, formerLeaderId -> formerLeaderId == 1);

    @ParameterizedTest
    @CsvSource({"2000, false, false", "2001, false, true", "60000, true, false"})
    void aLeaderWithAStalledLogGivesWayUnlessTheQuorumNeedsIt(long stalledMs, boolean isOneDown, boolean givesWay) {
        three.learners.getFirst().isCutIn = isOneDown;
        three.run(4_000);
        assertEquals(givesWay, stepDown.checkStalledLog(stalledMs, three));
        assertEquals(
                List.of(!givesWay, givesWay, false),
                List.of(three.hasLearners(), stepDown.takeDismissal(), stepDown.takeDismissal()));
        candidacy.recordEndOfLeadership(three.lease, false);
        assertEquals(isOneDown ? 0 : 3_000, candidacy.getStandAsideMs());
        candidacy.recordEndOfLeadership(three.lease, true);
        assertEquals(3_000, candidacy.getStandAsideMs());
    }

    @ParameterizedTest
    @CsvSource({"2000, 0, true", "2001, 0, false", "2001, 5, true", "2001, 6, true"})
    void aLeaderGivesWayIfALearnerWaitsTooLongForOneCommit(long waitedMs, long committedZxid, boolean stays) {
        stepDown.checkLearnerAhead(5, zxid -> zxid > 0);
        three.nowMs = waitedMs;
        stepDown.checkLearnerAhead(6, zxid -> zxid > committedZxid);
        assertEquals(stays, three.hasLearners());
    }

    @Test
    void aLeaderGivesUpAfterTheLongestSessionTimeoutWithoutALeaseButNotAfterAPause() {
        three.learners.forEach(learner -> learner.isCutIn = true);
        three.nowMs += 100_000;
        three.run(59_950);
        assertTrue(three.hasLearners());
        three.run(50);
        assertFalse(three.hasLearners());
    }

    @ParameterizedTest
    @CsvSource({"0, 17", "20, 55", "999, 200"})
    void aFollowerLeavesOnlyWithAQuorumInReachAndLaterAfterAnOutage(int reachableFromProbe, int leavesAtProbe) {
        Departure departure = new Departure(three);
        for (int silence = 0; silence < 2; silence++) {
            var due = IntStream.range(0, 200)
                    .filter(probe -> departure.isDue(
                            probe, voters -> voters.addAll(probe < reachableFromProbe ? Set.of(1L) : Set.of(1L, 2L))));
            assertEquals(leavesAtProbe, due.findFirst().orElse(200));
        }
    }

    @Test
    void aMemberWithWrongDataYieldsTiesOnceUntilItServesAgain() throws InterruptedException {
        List<Boolean> yields = new ArrayList<>();
        Election election = new Election() {
            public Vote lookForLeader() {
                yields.add(candidacy.yieldsTies());
                return null;
            }

            public void shutdown() {}
        };
        for (long formerLeaderId : List.of(1, 2, 2)) candidacy.lookForLeader(election, formerLeaderId);
        candidacy.recordStartOfService();
        candidacy.lookForLeader(election, 2);
        assertEquals(List.of(false, true, false, true), yields);
        assertFalse(candidacy.yieldsTies());
    }
}
