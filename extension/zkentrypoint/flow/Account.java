package zkentrypoint.flow;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.apache.jute.BinaryInputArchive;

/**
 * The heap that one connection holds for requests in progress and unsent replies. All accounts share one budget.
 *
 * <p>Nothing that is charged here waits for the budget. It is released by ZooKeeper's reply, by the client's reading,
 * or by the {@link FlowMonitor}, which closes a connection that makes no progress. A full budget thus cannot deadlock.
 *
 * <p>Threads: any. One lock guards all accounts, and its holder neither blocks nor takes a lock of ZooKeeper.
 */
final class Account {
  static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
  static final long BUDGET_BYTES = HEAP_BYTES / 8;
  /** The objects around a request or a reply. */
  static final int OVERHEAD_BYTES = 512;
  /** Each connection may hold this much outside the budget, so a small request never waits for other clients. */
  private static final long ALLOWANCE_BYTES = 16 << 10;
  /** The most that one connection may pipeline. More would only make the requests of others wait longer. */
  private static final long PART_BYTES = Math.min(BUDGET_BYTES / 4, 16 << 20);
  /** A znode can grow after its size was estimated. Even then, these reads fit into a quarter of the heap. */
  private static final long MAX_READS = Math.max(16, HEAP_BYTES / 4 / BinaryInputArchive.maxBuffer);

  private static final Object LOCK = new Object();
  private static final Queue<Account> WAITING = new PriorityQueue<>(Comparator.comparingLong(account -> account.turn));
  /** What all accounts hold beyond their allowances. */
  private static long totalBytes;
  /** Watch events cannot be held back, so they are counted apart from the budget. */
  private static long totalEventBytes;
  /**
   * A request's turn is this clock plus its cost, so a small one overtakes large ones. Each grant advances the clock,
   * so that none starves. Serving the longest queue so far advances it by half of one request's cost.
   */
  private static long clock;
  private static int longestQueue;

  /** Makes the connection ask again, in another thread. */
  private final Runnable resume;
  private final Queue<Charge> requests = new ArrayDeque<>();
  private final Queue<Reply> replies = new ArrayDeque<>();
  private long bytes;
  private long eventBytes;
  private int reads;
  /** The request that is in the queue for the budget, or that has just had its turn. */
  private Charge wanted;
  private long turn;
  private boolean isGranted;
  private boolean resumesOnRelease;
  private boolean isSlowed;
  private boolean isClosed;

  Account(Runnable resume) {
    this.resume = resume;
  }

  /** Charges the connection's next request, or returns false and resumes the connection once it may ask again. */
  boolean admit(int xid, long cost, boolean isRead) {
    synchronized (LOCK) {
      if (isClosed) return false;
      if (wanted != null) return takeGrant();
      if (isRead && reads >= MAX_READS) return waitForRelease(false);
      Charge request = new Charge(xid, cost, isRead);
      if (bytes + cost > ALLOWANCE_BYTES) {
        if (bytes == 0) return waitForTurn(request);
        if (!mayPipeline(cost)) return waitForRelease(true);
      }
      isSlowed = false;
      charge(request);
      return true;
    }
  }

  /** Half of the budget is kept for connections that have nothing in progress, and those go first. */
  private boolean mayPipeline(long cost) {
    return bytes + cost <= PART_BYTES && totalBytes + cost <= BUDGET_BYTES / 2 && WAITING.isEmpty();
  }

  private boolean waitForRelease(boolean lacksMemory) {
    resumesOnRelease = true;
    isSlowed = lacksMemory;
    return false;
  }

  private boolean waitForTurn(Charge request) {
    wanted = request;
    turn = clock + request.cost;
    isSlowed = true;
    longestQueue = WAITING.isEmpty() ? 1 : Math.max(longestQueue, WAITING.size() + 1);
    WAITING.add(this);
    grantTurns(this);
    return takeGrant();
  }

  private boolean takeGrant() {
    if (!isGranted) return false;
    isGranted = false;
    isSlowed = false;
    wanted = null;
    return true;
  }

  private static void grantTurns(Account asking) {
    while (!WAITING.isEmpty() && fits(WAITING.element().wanted.cost)) {
      Account next = WAITING.remove();
      clock += 1 + next.wanted.cost / (2 * longestQueue);
      next.charge(next.wanted);
      next.isGranted = true;
      if (next != asking) next.resume.run();
    }
  }

  /** A request leaves room for smaller ones. One that is larger than half of the budget may overdraw it. */
  private static boolean fits(long cost) {
    return totalBytes + Math.min(cost, BUDGET_BYTES / 2) + Math.min(cost, BUDGET_BYTES / 8) <= BUDGET_BYTES;
  }

  /** Corrects the cost of the last request, which was admitted before it had arrived in full. */
  void correct(int xid, long cost) {
    synchronized (LOCK) {
      Charge last = null;
      for (Charge request : requests) {
        if (request.xid == xid) last = request;
      }
      if (last == null) return;
      add(cost - last.cost);
      last.cost = cost;
      afterRelease();
    }
  }

  /** Replaces the charge of a request with that of its reply. */
  void recordReply(int xid, int length) {
    synchronized (LOCK) {
      if (isClosed) return;
      // Nearly always, this is the first. Only authentication is answered out of turn.
      for (Iterator<Charge> iterator = requests.iterator(); iterator.hasNext(); ) {
        Charge request = iterator.next();
        if (request.xid != xid) continue;
        iterator.remove();
        if (request.isRead) reads--;
        add(-request.cost);
        break;
      }
      Reply reply = new Reply(length, false);
      replies.add(reply);
      add(reply.cost);
      afterRelease();
    }
  }

  /** Returns false if the unsent events of all connections now exceed their share of the heap. */
  boolean recordEvent(int length) {
    synchronized (LOCK) {
      if (isClosed) return true;
      Reply event = new Reply(length, true);
      replies.add(event);
      addEventBytes(event.cost);
      return !hasTooManyEvents();
    }
  }

  static boolean hasTooManyEvents() {
    synchronized (LOCK) {
      return totalEventBytes > HEAP_BYTES / 4;
    }
  }

  /** A reply stays on the heap until its last byte has been sent. */
  void recordSent(int length) {
    synchronized (LOCK) {
      int rest = length;
      while (!replies.isEmpty() && replies.element().unsentBytes <= rest) {
        rest -= replies.element().unsentBytes;
        release(replies.remove());
      }
      if (!replies.isEmpty()) replies.element().unsentBytes -= rest;
      afterRelease();
    }
  }

  /** Releases the replies of a closed connection. ZooKeeper may still hold its requests. */
  void close() {
    synchronized (LOCK) {
      isClosed = true;
      isSlowed = false;
      if (wanted != null) WAITING.remove(this);
      while (!replies.isEmpty()) release(replies.remove());
      grantTurns(null);
    }
  }

  /** Releases the rest of a closed account. */
  void releaseRequests() {
    synchronized (LOCK) {
      requests.clear();
      add(-bytes);
      grantTurns(null);
    }
  }

  /** Checks whether the next request is held back for lack of memory. */
  boolean isSlowed() {
    synchronized (LOCK) {
      return isSlowed;
    }
  }

  /** Checks whether the connection waits for memory that others hold. */
  boolean isWaitingForTurn() {
    synchronized (LOCK) {
      return wanted != null;
    }
  }

  boolean hasRequests() {
    synchronized (LOCK) {
      return !requests.isEmpty();
    }
  }

  boolean hasUnsentReplies() {
    synchronized (LOCK) {
      return !replies.isEmpty();
    }
  }

  long getEventBytes() {
    synchronized (LOCK) {
      return eventBytes;
    }
  }

  private void charge(Charge request) {
    requests.add(request);
    if (request.isRead) reads++;
    add(request.cost);
  }

  private void release(Reply reply) {
    if (reply.isEvent) {
      addEventBytes(-reply.cost);
    } else {
      add(-reply.cost);
    }
  }

  private void add(long change) {
    totalBytes += Math.max(0, bytes + change - ALLOWANCE_BYTES) - Math.max(0, bytes - ALLOWANCE_BYTES);
    bytes += change;
  }

  private void addEventBytes(long change) {
    eventBytes += change;
    totalEventBytes += change;
  }

  private void afterRelease() {
    grantTurns(null);
    if (!resumesOnRelease) return;
    resumesOnRelease = false;
    resume.run();
  }

  private static final class Charge {
    final int xid;
    final boolean isRead;
    long cost;

    Charge(int xid, long cost, boolean isRead) {
      this.xid = xid;
      this.cost = cost;
      this.isRead = isRead;
    }
  }

  private static final class Reply {
    final long cost;
    final boolean isEvent;
    int unsentBytes;

    Reply(int length, boolean isEvent) {
      cost = OVERHEAD_BYTES + length;
      this.isEvent = isEvent;
      unsentBytes = length;
    }
  }
}
