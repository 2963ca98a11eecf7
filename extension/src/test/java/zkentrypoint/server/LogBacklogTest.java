package zkentrypoint.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import zkentrypoint.heap.Heap;

class LogBacklogTest {
    private long flushedZxid;

    @Test
    void isFullWhileUnflushedTransactionsExceedItsShare() {
        Heap.Share share = new Heap(256 << 20).logBacklog;
        LogBacklog backlog = new LogBacklog(share, () -> flushedZxid);
        long half = share.getLimitBytes() / 2;
        backlog.add(1, half);
        assertFalse(backlog.isFull());
        backlog.add(2, half);
        assertTrue(backlog.isFull());
        flushedZxid = 1;
        assertFalse(backlog.isFull());
    }
}
