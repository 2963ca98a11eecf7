package zkentrypoint.failover;

import static org.junit.jupiter.api.Assertions.*;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import zkentrypoint.failover.WaitingRequests.Sender;

class WaitingRequestsTest {
    private record Entry(String name, Set<String> blocked, List<String> released) implements WaitingRequests.Entry {
        public boolean isReady() {
            return !blocked.contains(name);
        }

        public void release() {
            released.add(name);
        }
    }

    @Test
    void aRequestHoldsUpOnlyTheLaterOnesOfItsSender() {
        WaitingRequests waiting = new WaitingRequests();
        Set<String> blocked = new HashSet<>(Set.of("a1", "a4"));
        List<String> released = new ArrayList<>();
        for (String name : List.of("a1", "a2", "b1", "a3", "a4", "a5"))
            waiting.add(Sender.ofSession(name.charAt(0)), new Entry(name, blocked, released));
        blocked.remove("a1");
        waiting.releaseAll();
        assertEquals(List.of("b1", "a1", "a2", "a3"), released);
        assertTrue(waiting.has(Sender.ofSession('a')));
        assertFalse(waiting.has(Sender.ofSession('b')));
    }
}
