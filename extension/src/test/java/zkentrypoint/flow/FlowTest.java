package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import zkentrypoint.heap.Heap;

/** The heap of this JVM has 256 MiB. */
class FlowTest extends RealServer {
    private static final int MIB = 1 << 20;
    private static final int PING_XID = -2;

    @Test
    void aWaitingClientGetsOneReplyForEachRequestAndPing() throws Exception {
        create("/data", 100_000);
        RawClient client = connect(6_000);
        Budget.Account others = Flow.REPLIES.new Account(() -> {});
        others.adjust(220 * MIB);
        try {
            client.send(1, OpCode.getData, new GetDataRequest("/data", false));
            client.send(2, OpCode.exists, new GetDataRequest("/data", false));
            waitUntil(
                    "it has waited for a third of its timeout",
                    () -> FlowMonitor.listSlowedMs().values().stream().anyMatch(ms -> ms >= 2_000));
            client.send(PING_XID, OpCode.ping, null);
            client.send(3, OpCode.exists, new GetDataRequest("/data", false));
            assertEquals(PING_XID, client.read().getXid());
        } finally {
            others.close(0);
        }
        client.send(4, OpCode.exists, new GetDataRequest("/data", false));
        for (int xid = 1; xid <= 4; xid++) assertEquals(xid, client.read().getXid());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 208})
    void aValueThatManyClientsReadCountsOnce(int dataMib) throws Exception {
        Heap.OF_JVM.trackData(() -> dataMib * MIB);
        create("/0", 1_000_000);
        create("/1", 1_000_000);
        while (clients.size() < 20) {
            RawClient client = connect(60_000);
            // This is more than the socket buffers hold.
            for (int xid = 1; xid <= 8; xid++)
                client.send(xid, OpCode.getData, new GetDataRequest("/" + xid % 2, false));
        }
        waitUntil(
                "all replies wait, and take the heap of two",
                () -> server.serverStats().getPacketsReceived() == 20 * 9
                        && server.getInflight() + server.getInProcess() == 0
                        && Flow.REPLIES.getTotalBytes() / MIB == 2);
        for (RawClient client : clients) {
            for (int xid = 1; xid <= 8; xid++) assertEquals(xid, client.read().getXid());
        }
    }

    @Test
    void writesBetweenMultiReadsShareAFlush() throws Exception {
        create("/written", 0);
        var reads = new MultiOperationRecord(IntStream.range(0, 100)
                .mapToObj(index -> Op.getData("/tiny/" + index))
                .toList());
        RawClient client = connect(60_000);
        volume.acquire();
        for (int xid = 1; xid <= 100; xid += 2) {
            client.send(xid, OpCode.setData, new SetDataRequest("/written", new byte[20_000], -1));
            client.send(xid + 1, OpCode.multiRead, reads);
        }
        waitUntil("all are in progress", () -> server.getInProcess() == 100);
        volume.release();
        for (int xid = 1; xid <= 100; xid++) assertEquals(0, client.read().getErr());
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "208, 8"})
    void aMultiReadIsSizedAfterAWriteThatCouldMakeItsReplyExhaustTheHeap(int dataMib, int repeats) throws Exception {
        Heap.OF_JVM.trackData(() -> dataMib * MIB);
        create("/written", 0);
        RawClient client = connect(60_000);
        volume.acquire();
        client.send(1, OpCode.setData, new SetDataRequest("/written", new byte[1_000_000], -1));
        client.send(
                2, OpCode.multiRead, new MultiOperationRecord(Collections.nCopies(repeats, Op.getData("/written"))));
        Thread.sleep(500);
        volume.release();
        assertEquals(0, client.read().getErr());
        assertEquals(KeeperException.Code.BADARGUMENTS.intValue(), client.read().getErr());
    }

    @Test
    void theWriteOfAClientThatHasLeftCountsUntilItIsDone() throws Exception {
        create("/written", 0);
        RawClient client = connect(60_000);
        volume.acquire();
        client.send(1, OpCode.setData, new SetDataRequest("/written", new byte[100_000], -1));
        waitUntil("it is in progress", () -> server.getInProcess() == 1);
        client.socket.close();
        // The session of a client that reconnects is committed even while writes are held.
        database.setlastProcessedZxid(1_000);
        Thread.sleep(1_500);
        assertTrue(Flow.WRITES.getTotalBytes() > 0);
        server.incInProcess();
    }

    @ParameterizedTest
    @CsvSource({"16000, OK", "20000, BADARGUMENTS"})
    void aNearlyFullMemberListsAQueueUnlessTheReplyAndItsBufferExceedTheFreeHeap(
            int count, KeeperException.Code expected) throws Exception {
        Heap.OF_JVM.trackData(() -> 210 * MIB);
        create("/queue", 0);
        String prefix = "/queue/" + "é".repeat(500);
        for (int index = 0; index < count; index++) create(prefix + index, 0);
        RawClient client = connect(60_000);
        client.send(1, OpCode.getChildren, new GetChildrenRequest("/queue", false));
        client.send(2, OpCode.delete, new DeleteRequest(prefix + 0, -1));
        // The monitor must not take the unsent reply for an overflow.
        Thread.sleep(1_000);
        assertEquals(expected.intValue(), client.read().getErr());
        assertEquals(0, client.read().getErr());
    }
}
