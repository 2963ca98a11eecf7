package zkentrypoint.heap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapShareTest {
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    @AfterEach
    void emptyHeap() {
        HeapShare.trackData(() -> 0);
        for (HeapShare share : HeapShare.values()) share.track(() -> 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30, 70})
    void theDataAndAllSharesFitInWhicheverOrderTheyFill(int dataPercent) {
        List<HeapShare> shares = Arrays.asList(HeapShare.values());
        Random random = new Random(dataPercent);
        for (int round = 0; round < 1_000; round++) {
            emptyHeap();
            long dataBytes = HEAP_BYTES * dataPercent / 100;
            HeapShare.trackData(() -> dataBytes);
            Collections.shuffle(shares, random);
            long totalBytes = dataBytes;
            for (HeapShare share : shares) {
                long bytes = share.getLimitBytes();
                share.track(() -> bytes);
                totalBytes += bytes;
            }
            assertTrue(totalBytes < HEAP_BYTES, shares::toString);
        }
    }

    @Test
    void whatAShareHoldsDoesNotLowerItsOwnLimit() {
        long limitBytes = HeapShare.REPLIES.getLimitBytes();
        HeapShare.REPLIES.track(() -> limitBytes);
        assertEquals(limitBytes, HeapShare.REPLIES.getLimitBytes());
    }

    @Test
    void aLearnersQueueHasRoomForAnySyncWhateverTheClientsHold() {
        long syncBytes = HeapShare.HISTORY.getLimitBytes();
        HeapShare.HISTORY.track(() -> syncBytes);
        HeapShare.REPLIES.track(() -> HEAP_BYTES);
        assertTrue(HeapShare.LEARNER_QUEUE.getLargestLimitBytes() > syncBytes);
    }

    @Test
    void aFullHeapLeavesEachShareSomething() {
        HeapShare.trackData(() -> HEAP_BYTES);
        for (HeapShare share : HeapShare.values()) assertTrue(share.getLimitBytes() >= 1 << 20);
    }

    @ParameterizedTest
    @CsvSource({"100, 116", "400000, 524288", "600000, 1048576", "1048576, 2097152"})
    void aLargeArrayCountsWithTheRegionsThatItTakes(long length, long bytes) {
        assertEquals(bytes, ArraySize.of(length));
    }
}
