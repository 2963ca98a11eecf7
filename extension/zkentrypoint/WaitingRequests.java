package zkentrypoint;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Requests that wait without blocking a thread. Each holds up only the later requests of the same sender. */
final class WaitingRequests {
  private final Map<Object, Queue<Map.Entry<BooleanSupplier, Runnable>>> queues = new ConcurrentHashMap<>();

  boolean has(Object sender) {
    return queues.containsKey(sender);
  }

  synchronized void add(Object sender, BooleanSupplier isReady, Runnable action) {
    queues.computeIfAbsent(sender, key -> new ArrayDeque<>()).add(Map.entry(isReady, action));
    release(sender);
  }

  /** Runs the requests that have become ready. */
  void releaseAll() {
    if (!queues.isEmpty()) queues.keySet().forEach(this::release);
  }

  private synchronized void release(Object sender) {
    Queue<Map.Entry<BooleanSupplier, Runnable>> queue = queues.get(sender);
    if (queue == null) return;
    while (!queue.isEmpty() && queue.peek().getKey().getAsBoolean()) queue.remove().getValue().run();
    if (queue.isEmpty()) queues.remove(sender);
  }
}
