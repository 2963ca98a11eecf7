package zkentrypoint.server;

import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.DumbWatcher;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.ScriptedHandler;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import zkentrypoint.failover.WaitingRequests.Sender;
import zkentrypoint.heap.Heap;

/** Checks how the subclasses of ZooKeeper apply the lease, with five voters and a simulated clock. */
class ExtendedLeaderTest {
    private static final long SESSION = 7;
    private static final int TIMEOUT_MS = 600_000;

    private long nowMs;
    private ExtendedPeer peer;
    private ExtendedLeader leader;
    private ExtendedLeaderServer server;
    private ScriptedHandler second, third;

    @BeforeEach
    void leadUntilTheLeaseHasLapsed(@TempDir File directory) throws Exception {
        peer = Leaders.elect(directory, new Heap(1 << 30), () -> nowMs);
        leader = (ExtendedLeader) peer.leader;
        server = leader.server;
        server.loadData();
        server.getFirstTimeouts().put(SESSION, TIMEOUT_MS);
        server.startup();
        peer.setZabState(QuorumPeer.ZabState.BROADCAST);
        second = new ScriptedHandler(leader, 2);
        third = new ScriptedHandler(leader, 3);
        nowMs = 5_000;
    }

    @AfterEach
    void shutDown() {
        leader.disconnectLearners();
        server.shutdown();
    }

    private void confirm() throws IOException {
        second.answerPing();
        third.answerPing();
    }

    /** Returns whether the request has to wait. */
    private boolean submit(String path, int type) {
        Request request = new Request(SESSION, 0, type, null, null, -1);
        request.setOwner(second);
        byte[] session =
                ByteBuffer.allocate(12).putLong(SESSION).putInt(TIMEOUT_MS).array();
        switch (path) {
            case "client" -> server.submitRequestNow(request);
            case "learner" -> server.submitLearnerRequest(request);
            case "session on the leader" -> server.revalidateSession(new DumbWatcher(SESSION), SESSION, TIMEOUT_MS);
            default -> leader.revalidateSession(new QuorumPacket(0, 0, session, null), second);
        }
        return isWaiting();
    }

    private boolean isWaiting() {
        return Stream.of(Sender.ofSession(SESSION), Sender.ofLearner(second), Sender.RETURNING_SESSIONS)
                .anyMatch(server.lease.waiting::has);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "learner", "session on the leader", "session on a learner"})
    void aSyncOrAReturningSessionWaitsForAQuorum(String path) throws IOException {
        assertTrue(submit(path, OpCode.sync));
        second.answerPing();
        assertTrue(isWaiting());
        third.answerPing();
        assertFalse(isWaiting() || submit(path, OpCode.sync));
        leader.removeLearnerHandler(third);
        assertTrue(submit(path, OpCode.sync));
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "learner"})
    void otherRequestsWaitOnlyBehindASync(String path) {
        assertFalse(submit(path, OpCode.exists));
        submit(path, OpCode.sync);
        submit(path, OpCode.exists);
        assertEquals(path.equals("client") ? 2 : 0, server.getInProcess(), "the waiting requests are counted");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSyncOnTheLeaderWaitsUntilEveryCommitIsApplied(boolean isReconfig) throws IOException {
        confirm();
        if (isReconfig) leader.commitAndActivate(1, 1);
        else leader.commit(1);
        assertTrue(submit("client", OpCode.sync));
        server.processTxn(createSession());
        assertFalse(isWaiting());
    }

    @Test
    void formerVotersDoNotConfirmTheLease() throws Exception {
        confirm();
        Leaders.setVoters(peer, 1, 4, 5);
        leader.commitAndActivate(0, 1);
        assertTrue(submit("learner", OpCode.sync));
    }

    @ParameterizedTest
    @ValueSource(strings = {"created", "resumed", "pinged", "elsewhere"})
    void theSessionsOfASilentLearnerAreRenewed(String event) throws Exception {
        confirm();
        switch (event) {
            case "created" -> leader.propose(createSession());
            case "resumed" -> submit("session on a learner", 0);
            case "pinged" -> second.execute(Executors.callable(() -> leader.touch(SESSION, TIMEOUT_MS)));
            default -> leader.touch(SESSION, TIMEOUT_MS);
        }
        server.touch(SESSION, TIMEOUT_MS / 3);
        nowMs += 2_000;
        peer.deadNodeWatch.step();
        var expiries = server.getSessionExpiryMap().entrySet().stream()
                .filter(it -> it.getValue().contains(SESSION));
        long leftMs = expiries.findAny().orElseThrow().getKey() - Time.currentElapsedTime();
        assertEquals(!event.equals("elsewhere"), leftMs > TIMEOUT_MS / 2);
    }

    @Test
    void aLoginThatOutlastsTheLeadershipAddsNoLearner() {
        peer.closeAllConnections();
        assertThrows(Exception.class, () -> new ScriptedHandler(leader, 4));
    }

    private Request createSession() {
        var header = new TxnHeader(SESSION, 0, 1, 0, OpCode.createSession);
        Request request = new Request(SESSION, 0, OpCode.createSession, header, new CreateSessionTxn(TIMEOUT_MS), 1);
        request.setOwner(second);
        return request;
    }
}
