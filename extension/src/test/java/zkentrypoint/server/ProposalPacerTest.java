package zkentrypoint.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.server.DumbWatcher;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.RequestRecord;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.quorum.ScriptedHandler;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import zkentrypoint.heap.Heap;

/** A real leader with a heap of 128 MiB and a simulated clock. */
class ProposalPacerTest {
    private static final int MIB = 1 << 20;
    private static final long WRITER = 7, READER = 8;

    private final Heap heap = new Heap(128 * MIB);
    private final BlockingQueue<Integer> answered = new LinkedBlockingQueue<>();
    private final List<Request> unlogged = new ArrayList<>();
    private volatile long nowMs;
    private ExtendedPeer peer;
    private ExtendedLeader leader;
    private ExtendedLeaderServer server;

    @BeforeEach
    void lead(@TempDir File directory) throws Exception {
        peer = Leaders.elect(directory, heap, () -> nowMs);
        peer.setSyncLimit(5);
        leader = (ExtendedLeader) peer.leader;
        server = leader.server;
        server.loadData();
        for (long session : List.of(WRITER, READER)) server.getFirstTimeouts().put(session, 600_000);
        server.startup();
    }

    @AfterEach
    void shutDown() {
        leader.disconnectLearners();
        // The log lacks proposals, so it must not be applied.
        server.shutdown(true);
    }

    /** Proposes writes of 100 kB, which wait for the log. */
    private void propose(int count) {
        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
            for (int index = 0; index < count; index++) {
                long zxid = server.getZxid() + 1;
                server.setZxid(zxid);
                var header = new TxnHeader(WRITER, 0, zxid, 0, OpCode.setData);
                var txn = new SetDataTxn("/", new byte[100_000], 1);
                var request = new Request(WRITER, 0, OpCode.setData, header, txn, zxid);
                leader.propose(request);
                unlogged.add(request);
            }
        });
    }

    private void flushLog() throws IOException {
        for (Request request : unlogged) server.database.append(request);
        unlogged.clear();
        server.database.commit();
    }

    private void proposeAndFlush(int count) throws IOException {
        for (int index = 0; index < count; index++) {
            propose(1);
            flushLog();
        }
    }

    private void submit(long session, int xid, int type, Record body) {
        ServerCnxn client = new DumbWatcher(session) {
            @Override
            public int sendResponse(ReplyHeader header, Record reply, String tag, String key, Stat stat, int opCode) {
                answered.add(header.getXid());
                return 1;
            }
        };
        var request = new Request(client, session, xid, type, RequestRecord.fromRecord(body), List.of());
        request.setOwner(ServerCnxn.me);
        server.submitRequestNow(request);
    }

    /** Expects that a ping and a read are answered behind the write of another session. Returns true if that was proposed. */
    private boolean submitWriteAndRead() throws InterruptedException {
        long zxid = server.getZxid();
        submit(WRITER, 1, OpCode.setData, new SetDataRequest("/", new byte[1], -1));
        submit(READER, -2, OpCode.ping, new ExistsRequest());
        submit(READER, 1, OpCode.exists, new ExistsRequest("/", false));
        assertEquals(-2, answered.poll(20, TimeUnit.SECONDS));
        assertEquals(1, answered.poll(20, TimeUnit.SECONDS));
        return server.getZxid() > zxid;
    }

    private void waitForProposalAfter(long zxid) throws InterruptedException {
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            while (server.getZxid() == zxid) Thread.sleep(10);
        });
    }

    @Test
    void writesGoOnBesideAStalledLogWhileTheHeapHasRoom() throws Exception {
        heap.trackData(() -> 8 * MIB);
        propose(200);
        assertTrue(submitWriteAndRead());
    }

    @Test
    void onlyWritesWaitForAStalledLogThatHasFilledItsShare() throws Exception {
        heap.trackData(() -> 104 * MIB);
        propose(50);
        assertFalse(submitWriteAndRead());
        flushLog();
        waitForProposalAfter(50);
    }

    @Test
    void aWriteThatHasWaitedDoesNotWaitForTheNextHold() throws Exception {
        heap.trackData(() -> 104 * MIB);
        propose(50);
        // This keeps the pacer from releasing the write before the next hold has begun.
        synchronized (server.lease.waiting) {
            assertFalse(submitWriteAndRead());
            flushLog();
            while (leader.pacer.getHold().getAsBoolean()) Thread.sleep(10);
            propose(50);
        }
        waitForProposalAfter(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLearnerThatFallsBehindSlowsDownWritesAndIsDroppedOnlyAfterItsTimeout(boolean hasSynced) throws Exception {
        heap.trackData(() -> 104 * MIB);
        peer.setInitLimit(200);
        var learner = new ScriptedHandler(leader, 2, hasSynced);
        // Writes that were already in progress can exceed the share.
        proposeAndFlush(40);
        long zxid = server.getZxid();
        nowMs = (hasSynced ? peer.getSyncLimitMs() : peer.getInitLimitMs()) - 2_000;
        assertFalse(submitWriteAndRead());
        Thread.sleep(100);
        assertFalse(learner.getSocket().isClosed());
        nowMs += peer.getSyncLimitMs() + 1;
        waitForProposalAfter(zxid);
        assertTrue(learner.getSocket().isClosed());
    }

    @Test
    void slowedWritesContinueAfterHalfATick() throws Exception {
        heap.trackData(() -> 104 * MIB);
        peer.setInitLimit(200);
        var learner = new ScriptedHandler(leader, 2, false);
        proposeAndFlush(16);
        long zxid = server.getZxid();
        nowMs = 999;
        assertFalse(submitWriteAndRead());
        nowMs = 1_000;
        waitForProposalAfter(zxid);
        assertFalse(learner.getSocket().isClosed());
    }

    @Test
    void aSessionCanEndWhileWritesAreHeld() throws Exception {
        heap.trackData(() -> 104 * MIB);
        propose(50);
        submit(READER, 1, OpCode.closeSession, new ExistsRequest());
        waitForProposalAfter(50);
    }
}
