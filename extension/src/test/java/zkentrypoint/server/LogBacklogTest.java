package zkentrypoint.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import zkentrypoint.heap.HeapShare;

class LogBacklogTest {
    private long flushedZxid;

    @AfterEach
    void emptyShare() {
        HeapShare.LOG_BACKLOG.track(() -> 0);
    }

    @Test
    void isFullWhileUnflushedTransactionsExceedItsShare() {
        LogBacklog backlog = new LogBacklog(() -> flushedZxid);
        long half = HeapShare.LOG_BACKLOG.getLimitBytes() / 2;
        backlog.add(1, half);
        assertFalse(backlog.isFull());
        backlog.add(2, half);
        assertTrue(backlog.isFull());
        flushedZxid = 1;
        assertFalse(backlog.isFull());
    }
}
