package zkentrypoint.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.File;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.apache.zookeeper.server.quorum.StateSummary;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import zkentrypoint.heap.Heap;
import zkentrypoint.support.Daemons;

/** The winner of an election waits for its first followers. Its initLimit lasts an hour. */
class EpochWaitTest {
    private static final int INIT_LIMIT = 360_000;

    private ExtendedPeer peer;

    @BeforeEach
    void elect(@TempDir File directory) throws Exception {
        peer = Leaders.elect(directory, new Heap(1 << 30), () -> 0);
        peer.setTickTime(10);
        peer.setInitLimit(INIT_LIMIT);
    }

    @Test
    void aRaisedInitLimitDoesNotProlongTheWait() {
        peer.setConnectToLearnerMasterLimit(10);
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            assertThrows(InterruptedException.class, () -> peer.leader.getEpochToPropose(1, 0));
            assertThrows(InterruptedException.class, () -> peer.leader.waitForEpochAck(1, new StateSummary(-1, 0)));
        });
        assertEquals(INIT_LIMIT, peer.getInitLimit());
    }

    @Test
    void theUsersOwnInitLimitIsHonored() throws Exception {
        var epoch = new FutureTask<>(() -> peer.leader.getEpochToPropose(1, 0));
        Daemons.start("leader", epoch);
        Thread.sleep(500);
        Daemons.start("follower", new FutureTask<>(() -> peer.leader.getEpochToPropose(2, 0)));
        peer.leader.getEpochToPropose(3, 0);
        assertEquals(1, epoch.get());
    }
}
