package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final long MIB = 1 << 20;

    private long limitBytes = 90 * MIB;
    private final Budget budget = new Budget(() -> limitBytes);
    private final List<String> resumed = new ArrayList<>();

    private Budget.Account open(String name) {
        return budget.new Account(() -> resumed.add(name));
    }

    /** Returns an account that holds so much. */
    private Budget.Account hold(long bytes) {
        Budget.Account account = open("holder");
        account.adjust(bytes);
        return account;
    }

    private static int takeAll(Budget.Account account, long cost) {
        int count = 0;
        while (count < 1_000 && account.take(cost)) count++;
        return count;
    }

    @Test
    void oneConnectionGetsMostOfTheBudgetAndLeavesRoomForOthers() {
        Budget.Account greedy = open("greedy");
        assertEquals(80, takeAll(greedy, MIB));
        assertTrue(greedy.isSlowed());
        assertEquals(8, takeAll(open("second"), MIB));
    }

    @Test
    void theLargestHolderWaitsWhileASmallerOneGoesOn() {
        Budget.Account large = hold(70 * MIB);
        Budget.Account small = hold(12 * MIB);
        assertFalse(large.take(MIB));
        assertTrue(small.take(MIB));
    }

    @Test
    void aConnectionIsResumedWhenItReleasesSomething() {
        Budget.Account greedy = open("greedy");
        takeAll(greedy, MIB);
        greedy.adjust(-MIB);
        assertEquals(List.of("greedy"), resumed);
        assertTrue(greedy.take(MIB));
        assertFalse(greedy.isSlowed());
    }

    @Test
    void aSmallRequestNeverWaits() {
        hold(200 * MIB);
        assertFalse(open("large").take(MIB));
        assertTrue(open("small").take(Budget.ALLOWANCE_BYTES));
    }

    @Test
    void aSmallerRequestOvertakesALargerOne() {
        Budget.Account holder = hold(limitBytes);
        open("large").take(10 * MIB);
        open("small").take(MIB);
        holder.close(0);
        assertEquals(List.of("small", "large"), resumed);
    }

    @Test
    void aLargeRequestDoesNotStarveBehindSmallOnes() {
        Queue<Budget.Account> running = new ArrayDeque<>();
        for (int count = 0; count < 50; count++) running.add(hold(MIB));
        Budget.Account large = open("large");
        for (int round = 0; round < 1_000 && !large.take(60 * MIB); round++) {
            Budget.Account small = open("small");
            if (small.take(MIB)) running.add(small);
            running.remove().close(0);
        }
        assertEquals(60 * MIB, large.getBytes());
    }

    @Test
    void nobodyPipelinesWhileOthersQueue() {
        Budget.Account holder = hold(50 * MIB);
        assertFalse(open("large").take(60 * MIB));
        assertFalse(holder.take(MIB));
    }

    @Test
    void aRequestThatExceedsTheBudgetRunsOnceTheOthersHoldLittle() {
        Budget.Account holder = hold(20 * MIB);
        Budget.Account huge = open("huge");
        assertFalse(huge.take(500 * MIB));
        holder.adjust(-19 * MIB);
        assertTrue(huge.take(500 * MIB));
        assertFalse(open("next").take(MIB));
    }

    @Test
    void aWaiterThatHasLeftGetsNothing() {
        Budget.Account holder = hold(limitBytes);
        Budget.Account departed = open("departed");
        departed.take(MIB);
        departed.close(0);
        holder.close(0);
        assertEquals(0, budget.getTotalBytes());
        assertFalse(departed.take(1));
    }

    @Test
    void aLimitThatGrowsServesTheQueue() {
        hold(limitBytes);
        Budget.Account waiting = open("waiting");
        waiting.take(MIB);
        assertFalse(budget.serveWaiting());
        limitBytes *= 2;
        assertTrue(budget.serveWaiting());
        assertTrue(waiting.take(MIB));
        assertEquals(MIB, waiting.getBytes());
    }
}
