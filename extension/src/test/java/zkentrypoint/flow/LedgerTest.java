package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LedgerTest {
    private static final int MIB = 1 << 20;

    private final Budget uploads = new Budget(() -> 10 * MIB);
    private final Budget replies = new Budget(() -> 40 * MIB);
    private final Budget writes = new Budget(() -> 20 * MIB);

    private Ledger open(Runnable resume) {
        return new Ledger(uploads, replies, writes, resume);
    }

    private List<Long> listTotals() {
        return Stream.of(uploads, replies, writes).map(Budget::getTotalBytes).toList();
    }

    @Test
    void readsInProgressFitEvenIfTheirZnodeGrows() {
        Ledger ledger = open(() -> {});
        int count = 0;
        while (count < 1_000 && ledger.admit(count, 0, 0, 0)) count++;
        assertEquals(40, count);
    }

    @Test
    void aMultiReadDoesNotWaitForSmallWrites() {
        Ledger ledger = open(() -> {});
        for (int xid = 1; xid <= 100; xid++) assertTrue(ledger.admit(xid, 0, 0, 2_000));
        assertFalse(ledger.waitsForWrites(MIB));
    }

    @Test
    void aMultiReadWaitsForAWriteThatCouldMultiplyItsReply() {
        AtomicBoolean isResumed = new AtomicBoolean();
        Ledger ledger = open(() -> isResumed.set(true));
        ledger.admit(1, 0, 0, MIB);
        assertTrue(ledger.waitsForWrites(100 * MIB));
        ledger.recordQueued(1, 100, null);
        assertTrue(isResumed.get());
        assertFalse(ledger.waitsForWrites(100 * MIB));
    }

    @Test
    void aClientThatReadsNothingCanStillWrite() {
        Ledger ledger = open(() -> {});
        ledger.recordQueued(1, 30 * MIB, null);
        for (int xid = 2; xid < 100; xid++) {
            assertTrue(ledger.admitUpload(MIB) && ledger.admit(xid, 0, 0, 8 * MIB));
            ledger.recordQueued(xid, 100, null);
        }
    }

    @Test
    void uploadsThatFillTheirBudgetDelayNeitherReadsNorEachOthersWrites() {
        List<Ledger> uploading = Stream.generate(() -> open(() -> {}))
                .takeWhile(it -> it.admitUpload(1_000_000))
                .toList();
        assertTrue(open(() -> {}).admit(1, 0, 3 * MIB, 0));
        assertTrue(uploading.getFirst().admit(1, 0, 0, 8 * MIB));
    }

    @Test
    void aWaitingRequestIsChargedOnceHoweverOftenItAsks() {
        open(() -> {}).admit(1, 0, 0, 20 * MIB);
        Ledger ledger = open(() -> {});
        assertFalse(ledger.admit(1, 0, MIB, MIB));
        List<Long> totals = listTotals();
        assertFalse(ledger.admit(1, 0, MIB, MIB));
        assertEquals(totals, listTotals());
    }

    @Test
    void aReplyCountsUntilItsLastByteIsSent() {
        Ledger ledger = open(() -> {});
        ledger.recordQueued(Flow.EVENT_XID, 1_000_000, null);
        ledger.recordSent(999_999);
        assertTrue(replies.getTotalBytes() > 1_000_000);
        ledger.recordSent(1);
        assertEquals(0, replies.getTotalBytes());
    }

    @Test
    void repliesThatShareTheirBodyCountItOnceUntilTheLastIsSent() {
        Ledger ledger = open(() -> {});
        byte[] body = new byte[1_000_000];
        for (int xid = 1; xid <= 100; xid++) ledger.recordQueued(xid, body.length, body);
        assertTrue(replies.getTotalBytes() < 2 * MIB);
        ledger.recordSent(99 * body.length);
        assertTrue(replies.getTotalBytes() > body.length);
        ledger.recordSent(body.length);
        assertEquals(0, ledger.getUnsentBytes());
    }

    @Test
    void aBodyCountsUntilTheLastConnectionHasReleasedIt() {
        byte[] body = new byte[1_000_000];
        Ledger first = open(() -> {}), second = open(() -> {});
        for (Ledger ledger : List.of(first, second, first)) ledger.recordQueued(1, body.length, body);
        assertEquals(MIB, replies.getTotalBytes());
        first.close();
        assertEquals(MIB, replies.getTotalBytes());
        assertTrue(second.getUnsentBytes() > MIB, "a stalled reader can be found");
        second.recordSent(body.length);
        assertEquals(0, replies.getTotalBytes());
    }

    @Test
    void aClosedConnectionKeepsOnlyTheWritesInProgressUntilTheyAreReleased() {
        Ledger ledger = open(() -> {});
        ledger.recordQueued(1, MIB, null);
        ledger.admit(2, 0, 0, 4 * MIB);
        ledger.admitUpload(MIB);
        ledger.close();
        assertEquals(List.of(0L, 0L, 4 * MIB - Budget.ALLOWANCE_BYTES), listTotals());
        ledger.releaseWrites();
        assertEquals(List.of(0L, 0L, 0L), listTotals());
        assertFalse(ledger.admit(3, 0, 0, 0));
    }

    static LongStream seeds() {
        return LongStream.range(0, 50);
    }

    /** A connection asks again only when it is resumed, so a lost wake-up fails like a deadlock. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyRequestIsAnsweredAndNothingLeaks(long seed) {
        Random random = new Random(seed);
        List<Connection> connections =
                Stream.generate(() -> new Connection(random)).limit(30).toList();
        for (int step = 0; step < 100_000; step++) {
            connections.get(random.nextInt(connections.size())).takeStep();
            assertTrue(replies.getTotalBytes() <= 40 * MIB);
        }
        assertEquals(
                0,
                connections.stream().filter(connection -> !connection.isDone()).count());
        assertEquals(List.of(0L, 0L, 0L), listTotals());
    }

    private record Request(int xid, int length, int replyLength) {
        boolean isRead() {
            return replyLength > 0;
        }
    }

    private final class Connection {
        private final Random random;
        private final Ledger ledger = open(() -> mayAsk = true);
        private final Queue<Request> waiting = new ArrayDeque<>();
        private final Queue<Request> inProgress = new ArrayDeque<>();
        private boolean mayAsk = true;
        private boolean hasArrived;
        private int unsentBytes;

        Connection(Random random) {
            this.random = random;
            for (int xid = 1; xid <= 50; xid++) {
                waiting.add(
                        new Request(xid, 1 << random.nextInt(22), random.nextBoolean() ? 1 << random.nextInt(22) : 0));
            }
        }

        boolean isDone() {
            return waiting.isEmpty() && inProgress.isEmpty() && unsentBytes == 0;
        }

        void takeStep() {
            switch (random.nextInt(3)) {
                case 0 -> ask();
                case 1 -> answer();
                default -> read();
            }
            if (random.nextInt(2_000) == 0) leave();
        }

        private void ask() {
            if (!mayAsk || waiting.isEmpty()) return;
            mayAsk = false;
            Request request = waiting.element();
            hasArrived = hasArrived || ledger.admitUpload(request.length);
            if (!hasArrived
                    || !ledger.admit(
                            request.xid, 0, 3L * request.replyLength, request.isRead() ? 0 : 8L * request.length))
                return;
            inProgress.add(waiting.remove());
            hasArrived = false;
            mayAsk = true;
        }

        private void answer() {
            Request request = inProgress.poll();
            if (request == null) return;
            int length = Math.max(1, request.replyLength);
            ledger.recordQueued(request.xid, length, null);
            unsentBytes += length;
        }

        private void read() {
            int length = Math.min(unsentBytes, random.nextInt(MIB));
            unsentBytes -= length;
            ledger.recordSent(length);
        }

        private void leave() {
            ledger.close();
            ledger.releaseWrites();
            waiting.clear();
            inProgress.clear();
            unsentBytes = 0;
        }
    }
}
