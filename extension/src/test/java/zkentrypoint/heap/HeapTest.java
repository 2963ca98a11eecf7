package zkentrypoint.heap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapTest {
    private static final long HEAP_BYTES = 256 << 20;

    private Heap heap = new Heap(HEAP_BYTES);

    @ParameterizedTest
    @ValueSource(ints = {0, 30, 70})
    void theDataAndAllSharesFitInWhicheverOrderTheyFill(int dataPercent) {
        Random random = new Random(dataPercent);
        for (int round = 0; round < 1_000; round++) {
            heap = new Heap(HEAP_BYTES);
            List<Heap.Share> shares = new ArrayList<>(heap.shares);
            long dataBytes = HEAP_BYTES * dataPercent / 100;
            heap.trackData(() -> dataBytes);
            Collections.shuffle(shares, random);
            long totalBytes = dataBytes;
            for (Heap.Share share : shares) {
                long bytes = share.getLimitBytes();
                share.track(() -> bytes);
                totalBytes += bytes;
            }
            assertTrue(totalBytes < HEAP_BYTES);
        }
    }

    @Test
    void whatAShareHoldsDoesNotLowerItsOwnLimit() {
        long limitBytes = heap.replies.getLimitBytes();
        heap.replies.track(() -> limitBytes);
        assertEquals(limitBytes, heap.replies.getLimitBytes());
    }

    @Test
    void aLearnersQueueHasRoomForAnySyncWhateverTheClientsHold() {
        long syncBytes = heap.history.getLimitBytes();
        heap.history.track(() -> syncBytes);
        heap.replies.track(() -> HEAP_BYTES);
        assertTrue(heap.learnerQueue.getLargestLimitBytes() > syncBytes);
    }

    @Test
    void aFullHeapLeavesEachShareSomething() {
        heap.trackData(() -> HEAP_BYTES);
        for (Heap.Share share : heap.shares) assertTrue(share.getLimitBytes() >= 1 << 20);
    }

    @ParameterizedTest
    @CsvSource({"100, 116", "400000, 524288", "600000, 1048576", "1048576, 2097152"})
    void aLargeArrayCountsWithTheRegionsThatItTakes(long length, long bytes) {
        assertEquals(bytes, ArraySize.of(length));
    }
}
