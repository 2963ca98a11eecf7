package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.server.RequestThrottler;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules for reads that bypass ZooKeeper's processors. Each test stops a thread where another could overtake it. */
class DirectReadsTest extends RealServer {
    private static final int READ = 1, WRITE = 2;

    private RawClient client;
    private RawClient other;

    @BeforeEach
    void connectAndRead() throws Exception {
        create("/a", 0);
        create("/b", 0);
        other = connect(60_000);
        client = connect(60_000);
        read("/b", false);
        client.read();
        waitUntil("the server is idle", () -> server.getInProcess() == 0);
    }

    private void read(String path, boolean watch) throws IOException {
        client.send(READ, OpCode.getData, new GetDataRequest(path, watch));
    }

    /** Lets a write hold up ZooKeeper's processors. */
    private void stall(RawClient writer) throws Exception {
        volume.acquire();
        writer.send(WRITE, OpCode.setData, new SetDataRequest("/a", new byte[1], -1));
        waitUntil("the write waits for the volume", volume::hasQueuedThreads);
    }

    /** Expects that the read waits in ZooKeeper's processors behind the stalled write, and then lets both go on. */
    private void expectQueuedRead(String path) throws Exception {
        read(path, false);
        waitUntil("the read is queued", () -> server.getInProcess() == 2);
        volume.release();
    }

    private CompletableFuture<?> commitChange() {
        var header = new TxnHeader(0, 0, 100, 0, OpCode.setData);
        return CompletableFuture.runAsync(() -> database.processTxn(header, new SetDataTxn("/a", null, 1), null));
    }

    @Test
    void aReadOfAnIdleSessionNeedsNoOtherThreadAndCountsInTheMetrics() throws Exception {
        stall(other);
        server.serverStats().reset();
        read("/a", false);
        assertEquals(0, client.readVersion());
        waitUntil("the reply is counted", () -> server.serverStats().getPacketsSent() == 1);
        assertEquals(1, server.getInProcess());
    }

    @Test
    void itsAclIsChecked() throws Exception {
        database.getDataTree().setACL("/b", List.of(new ACL(Perms.WRITE, new Id("world", "anyone"))), 0);
        stall(other);
        read("/b", false);
        assertEquals(Code.NOAUTH.intValue(), client.read().getErr());
    }

    @Test
    void aReadFollowsItsSessionsWrite() throws Exception {
        stall(client);
        expectQueuedRead("/a");
        assertEquals(WRITE, client.read().getXid());
        assertEquals(1, client.readVersion());
    }

    @Test
    void aReadFollowsTheWriteOfAnEarlierConnection() throws Exception {
        stall(client);
        clients.add(client = new RawClient(factory.getLocalAddress(), client.session));
        expectQueuedRead("/a");
        assertEquals(1, client.readVersion());
    }

    @Test
    void aLargeReplyIsMadeInAnotherThread() throws Exception {
        create("/large", 20_000);
        stall(other);
        expectQueuedRead("/large");
    }

    @Test
    void theThrottlersLimitsApply() throws Exception {
        RequestThrottler.setMaxRequests(2);
        try {
            stall(other);
            expectQueuedRead("/a");
        } finally {
            RequestThrottler.setMaxRequests(0);
        }
    }

    @Test
    void aReadNeverSeesHalfOfATransaction() throws Exception {
        Semaphore secondHalf = new Semaphore(0);
        database.getData("/a", new Stat(), event -> secondHalf.acquireUninterruptibly());
        var halves = List.of(Op.setData("/a", null, -1), Op.setData("/b", null, -1));
        other.send(WRITE, OpCode.multi, new MultiOperationRecord(halves));
        try {
            waitUntil("the first half is applied", secondHalf::hasQueuedThreads);
            expectQueuedRead("/b");
        } finally {
            secondHalf.release();
        }
        assertEquals(1, client.readVersion());
    }

    @Test
    void anEventPrecedesTheReplyThatShowsItsChange() throws Exception {
        read("/a", true);
        client.read();
        beforeRequest = () -> commitChange().join();
        read("/a", false);
        assertEquals(Flow.EVENT_XID, client.read().getXid());
        assertEquals(1, client.readVersion());
    }

    @Test
    void anEventFollowsTheReplyThatSetsItsWatch() throws Exception {
        afterRead = () -> commitChange()
                .completeOnTimeout(null, 500, TimeUnit.MILLISECONDS)
                .join();
        read("/a", true);
        assertEquals(READ, client.read().getXid());
        assertEquals(Flow.EVENT_XID, client.read().getXid());
    }

    @Test
    void noReadBeginsWhileACommitWaits() throws Exception {
        assertTrue(database.commits.tryBeginRead());
        var commit = commitChange();
        try {
            waitUntil("a further reader is turned away", () -> {
                boolean hasBegun = database.commits.tryBeginRead();
                if (hasBegun) database.commits.endRead();
                return !hasBegun;
            });
            assertFalse(commit.isDone());
        } finally {
            database.commits.endRead();
        }
        commit.join();
    }

    @Test
    void theConnectionOfASessionThatHasMovedIsClosed() throws Exception {
        server.setOwner(client.session.getSessionId(), "another member");
        read("/a", false);
        assertThrows(IOException.class, client::read);
    }

    @Test
    void aSessionThatIsExpiringGetsNoReply() throws Exception {
        server.getSessionTracker().setSessionClosing(client.session.getSessionId());
        client.socket.setSoTimeout(500);
        read("/a", false);
        assertThrows(IOException.class, client::read);
    }
}
