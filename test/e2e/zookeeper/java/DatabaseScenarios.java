package zkentrypoint.database;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.quorum.Leader.Proposal;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;
import zkentrypoint.support.Supervisor;

/**
 * Drives the extension's database through orders of events that a running ensemble reaches only by chance, and prints the outcome.
 * Arguments: a scenario, "plain" or "extended", and an empty directory.
 */
public final class DatabaseScenarios {
  private static final long HANG_SECONDS = 60;

  private final ZKDatabase database;
  private final File directory;
  private final FileTxnSnapLog files;
  /** Runs whenever a reader advances in the transaction log. */
  private volatile Callable<?> onLogRead = () -> null;
  private long zxid = 1L << 32;
  private long leaderEpoch = 2;

  private DatabaseScenarios(boolean isExtended, File directory) throws Exception {
    this.directory = directory;
    files = new FileTxnSnapLog(directory, directory) {
      @Override
      public TxnIterator readTxnLog(long from, boolean skipsAhead) throws IOException {
        TxnIterator log = super.readTxnLog(from, false);
        TxnIterator watched = (TxnIterator) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {TxnIterator.class}, (proxy, method, args) -> {
          if (method.getName().equals("next")) onLogRead.call();
          try {
            return method.invoke(log, args);
          } catch (InvocationTargetException error) {
            throw error.getCause();
          }
        });
        while (skipsAhead && watched.getHeader() != null && watched.getHeader().getZxid() < from) watched.next();
        return watched;
      }
    };
    QuorumPeer peer = new QuorumPeer() {
      @Override
      public long getAcceptedEpoch() {
        return leaderEpoch;
      }
    };
    peer.setTickTime(2_000);
    database = isExtended ? new TrackedDatabase(files, peer, () -> {}) : new ZKDatabase(files);
    database.loadDataBase();
  }

  public static void main(String[] args) throws Exception {
    DatabaseScenarios scenarios = new DatabaseScenarios(args[1].equals("extended"), new File(args[2]));
    System.out.println("result: " + DatabaseScenarios.class.getDeclaredMethod(args[0]).invoke(scenarios));
    System.exit(0);
  }

  /** Four learners have missed 12 MB, and the data fills 40% of a heap of 160 MiB. A fifth syncs after them. */
  String overlappingSyncs() throws Exception {
    for (int index = 0; index < 640; index++) apply(create("/" + index, 100_000));
    database.rollLog();
    long learnerZxid = apply(setData("/0", 1));
    for (int index = 0; index < 120; index++) apply(setData("/" + index, 100_000));
    for (int index = 0; index < 500; index++) apply(setData("/0", 1));
    CountDownLatch sent = new CountDownLatch(1);
    List<String> results = new ArrayList<>();
    List<Thread> handlers = new ArrayList<>();
    for (int learner = 0; learner < 5; learner++) {
      if (learner == 4) {
        sent.countDown();
        for (Thread handler : handlers) handler.join();
      }
      List<Proposal> queue = new ArrayList<>();
      FutureTask<String> sync = new FutureTask<>(() -> sync(learnerZxid, queue));
      Thread handler = new Thread(new FutureTask<>(() -> {
        sync.run();
        sent.await();
        queue.clear();
        return null;
      }));
      handlers.add(handler);
      handler.start();
      results.add(sync.get());
    }
    return String.join(" ", results);
  }

  /** The commit thread dies in a transaction, and the first attempt to catch up before the election dies in the next one. */
  String throwingTransactions() throws Exception {
    for (String path : List.of("/a", "/b", "/c")) apply(create(path, 0));
    List<Request> logged = List.of(setData("/a", 1), setData("/b", 2), setData("/c", 3));
    for (Request request : logged) database.append(request);
    database.commit();
    AtomicInteger thrown = new AtomicInteger();
    for (String path : List.of("/a", "/b")) {
      database.getDataTree().statNode(path, event -> {
        throw new IllegalStateException("watcher " + thrown.incrementAndGet());
      });
    }
    List<String> steps = new ArrayList<>();
    steps.add(attempt(() -> database.processTxn(logged.get(0).getHdr(), logged.get(0).getTxn(), null)));
    for (int election = 0; election < 2; election++) steps.add(attempt(() -> Long.toHexString(database.fastForwardDataBase())));
    for (String path : List.of("/a", "/b", "/c")) steps.add(path + "=" + database.getData(path, new Stat(), null).length);
    return steps + " cached " + database.getCommittedLog().size();
  }

  /** A server leaves its quorum with an uncommitted transaction, while a slow snapshot has yet to reach that znode. */
  String electionDuringSnapshot() throws Exception {
    apply(create("/a", 1));
    database.append(setData("/a", 2));
    database.commit();
    FutureTask<Integer> snapshot = new FutureTask<>(() -> {
      Thread.sleep(12_000);
      return database.getData("/a", new Stat(), null).length;
    });
    new Thread(snapshot, "Snapshot Thread").start();
    database.fastForwardDataBase();
    return "snapshot " + snapshot.get() + ", tree " + database.getData("/a", new Stat(), null).length;
  }

  /** In 3.9.0 to 3.9.3, a snapshot begins by taking the monitor of the server, which the thread that shuts it down holds. */
  String electionBeforeSnapshot() throws Exception {
    database.append(create("/a", 1));
    Object server = new Object();
    FutureTask<Long> election = new FutureTask<>(() -> {
      synchronized (server) {
        new Thread(() -> {
          synchronized (server) {
            server.notifyAll();
          }
        }, "Snapshot Thread").start();
        return database.fastForwardDataBase();
      }
    });
    new Thread(election).start();
    return "applied " + (election.get(HANG_SECONDS, TimeUnit.SECONDS) == zxid);
  }

  /** A reader of the log throws an unchecked exception, as ZooKeeper's parsers do for some corrupt records. */
  String unreadableLog() throws Exception {
    long learnerZxid = writeLongLog();
    onLogRead = () -> {
      throw new IllegalStateException("corrupt");
    };
    return attempt(() -> sync(learnerZxid, new ArrayList<>())) + " " + attempt(((TrackedDatabase) database).leaderSnapshot::canSkip);
  }

  /** A sync has the commit log's lock when the leader loses its quorum and applies what it has logged. */
  String syncDuringLostQuorum() throws Exception {
    long learnerZxid = writeLongLog();
    database.append(setData("/a", 1));
    return start(() -> {
      database.getLogLock().readLock().lock();
      FutureTask<Long> catchUp = start(database::fastForwardDataBase);
      while (!database.getLogLock().hasQueuedThreads()) Thread.sleep(1);
      String result = sync(learnerZxid, new ArrayList<>());
      database.getLogLock().readLock().unlock();
      return result + " " + (catchUp.get() == zxid);
    }).get(HANG_SECONDS, TimeUnit.SECONDS);
  }

  /** A write arrives while the check of the log skips the transactions that the snapshot has. */
  String writeDuringLogCheck() throws Exception {
    writeLongLog();
    DataTree tree = database.getDataTree();
    files.save(tree, database.getSessionWithTimeOuts(), true);
    apply(setData("/a", 1));
    CountDownLatch isReading = new CountDownLatch(1);
    CountDownLatch isWritten = new CountDownLatch(1);
    onLogRead = () -> {
      isReading.countDown();
      isWritten.await();
      return null;
    };
    FutureTask<Boolean> check = start(((TrackedDatabase) database).leaderSnapshot::canSkip);
    isReading.await();
    boolean isAppended = start(() -> database.append(setData("/a", 2))).get(HANG_SECONDS, TimeUnit.SECONDS);
    isWritten.countDown();
    return isAppended + " " + check.get();
  }

  /** A multi as ZooKeeper 3.9 logs it is applied, and then replayed from the log. */
  String multiWithCreate2() throws Exception {
    List<Txn> parts = new ArrayList<>();
    for (int type : List.of(OpCode.create, OpCode.create2, OpCode.create)) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      new CreateTxn("/" + parts.size(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, -1).serialize(BinaryOutputArchive.getArchive(bytes), "");
      parts.add(new Txn(type, bytes.toByteArray()));
    }
    int emptyCount = database.getNodeCount();
    apply(propose(OpCode.multi, new MultiTxn(parts)));
    int appliedCount = database.getNodeCount() - emptyCount;
    database.clear();
    database.loadDataBase();
    return appliedCount + " " + (database.getNodeCount() - emptyCount);
  }

  /** The server reloads its data after a failed sync, first with all files and then without the newest snapshot. Returns the questions about it. */
  String reloadWithoutSnapshot() throws Exception {
    ByteArrayOutputStream questions = new ByteArrayOutputStream();
    System.setErr(new PrintStream(questions));
    System.setIn(new ByteArrayInputStream("1 yes\n2 yes\n3 yes\n".getBytes()));
    Supervisor.listen(Map.of());
    apply(create("/a", 0));
    files.save(database.getDataTree(), database.getSessionWithTimeOuts(), true);
    apply(create("/b", 0));
    database.clear();
    database.loadDataBase();
    files.findMostRecentSnapshot().delete();
    database.clear();
    database.loadDataBase();
    return String.join(" ", questions.toString().lines().filter(line -> line.contains("fallback")).toArray(String[]::new));
  }

  /** The log begins after the last transaction to keep, as it does after a SNAP sync. */
  String truncateLogWithoutLastKept() throws Exception {
    long kept = receiveSnapshotWith(create("/kept", 0));
    apply(create("/x", 0));
    return truncate(kept);
  }

  /** The log has a gap at the last transaction to keep. */
  String truncateLogWithGap() throws Exception {
    apply(create("/a", 0));
    long kept = receiveSnapshotWith(create("/kept", 0));
    apply(create("/x", 0));
    return truncate(kept);
  }

  /** Two logs and a snapshot have transactions to discard. */
  String truncateOwnSnapshot() throws Exception {
    long kept = apply(create("/kept", 0));
    apply(create("/x", 0));
    database.rollLog();
    receiveSnapshotWith(create("/y", 0));
    apply(create("/z", 0));
    return truncate(kept);
  }

  /** Only the snapshot that must go has the last transaction to keep. */
  String truncateReceivedSnapshot() throws Exception {
    Request kept = create("/kept", 0);
    database.processTxn(kept.getHdr(), kept.getTxn(), null);
    receiveSnapshotWith(create("/x", 0));
    return truncate(kept.zxid);
  }

  private long receiveSnapshotWith(Request request) throws IOException {
    database.processTxn(request.getHdr(), request.getTxn(), null);
    files.save(database.getDataTree(), database.getSessionWithTimeOuts(), true);
    database.clear();
    return database.loadDataBase();
  }

  /** Takes the steps of Learner.syncWithLeader. Returns what a start would load after each of them. */
  private String truncate(long keptZxid) throws Exception {
    if (!(database instanceof TrackedDatabase)) {
      database.truncateLog(keptZxid);
      return loadVolume();
    }
    ZKDatabase leader = new ZKDatabase(files);
    for (String name : List.of("a", "kept")) {
      if (database.getNode("/" + name) != null) leader.getDataTree().createNode("/" + name, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, 1, 0);
    }
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    leader.serializeSnapshot(BinaryOutputArchive.getArchive(snapshot));
    Truncation truncation = ((TrackedDatabase) database).truncation;
    List<String> states = new ArrayList<>();
    try {
      database.truncateLog(keptZxid);
    } catch (IOException expected) {
      truncation.recordDisconnect();
    }
    states.add(loadVolume());
    database.deserializeSnapshot(BinaryInputArchive.getArchive(new ByteArrayInputStream(snapshot.toByteArray())));
    database.setlastProcessedZxid(keptZxid);
    states.add(loadVolume());
    files.save(database.getDataTree(), database.getSessionWithTimeOuts(), true);
    states.add(loadVolume());
    truncation.finish(() -> states.add("epoch: " + loadVolume()));
    zxid = 2L << 32;
    apply(create("/new", 0));
    states.add(loadVolume());
    return String.join(" | ", states);
  }

  private String loadVolume() throws IOException {
    ZKDatabase restarted = new ZKDatabase(files);
    new FileTxnSnapLog(directory, directory).restore(restarted.getDataTree(), restarted.getSessionWithTimeOuts(), (header, txn, digest) -> {});
    return String.join(" ", restarted.getNode("/").getChildren().stream().filter(name -> !name.equals("zookeeper")).sorted().toArray(String[]::new));
  }

  /** The leader is elected again while the learner reconnects. A second attempt must not follow. */
  String truncateInAnotherEpoch() throws Exception {
    Truncation truncation = ((TrackedDatabase) database).truncation;
    truncation.request(zxid, zxid, -1, () -> true);
    truncation.recordDisconnect();
    try {
      truncation.acceptEpoch();
      return "accepted";
    } catch (IOException refusal) {
      truncation.recordDisconnect();
      return "refused " + truncation.needsSnapshot();
    }
  }

  /** The learner has acknowledged a transaction and reconnected, and its leader has not committed that yet. */
  String truncateInSameEpoch() throws Exception {
    leaderEpoch = 1;
    long committed = apply(create("/committed", 0));
    apply(create("/acknowledged", 0));
    Truncation truncation = ((TrackedDatabase) database).truncation;
    try {
      database.truncateLog(committed);
    } catch (IOException expected) {
      truncation.recordDisconnect();
    }
    truncation.cutLog();
    return loadVolume();
  }

  /** The supervisor has died, and a write to it has failed. The JVM must end before this returns. */
  String fallbackWithoutSupervisor() {
    System.err.close();
    System.err.println();
    System.out.println("asking");
    Supervisor.confirmFallback(0);
    return "continued";
  }

  /** Returns a zxid that is no longer in the commit log. */
  private long writeLongLog() throws IOException {
    long first = apply(create("/a", 0));
    for (int index = 0; index < 600; index++) apply(setData("/a", 1));
    return first;
  }

  /** Takes the transactions for a learner as LearnerHandler.syncFollower does, and returns the kind of sync. */
  private String sync(long learnerZxid, List<Proposal> queue) {
    Iterator<Proposal> log = database.getProposalsFromTxnLog(learnerZxid, Long.MAX_VALUE);
    log.forEachRemaining(queue::add);
    ((TxnLogProposalIterator) log).close();
    if (queue.size() > database.getminCommittedLog() - learnerZxid) return "DIFF";
    queue.clear();
    return "SNAP";
  }

  private long apply(Request request) throws IOException {
    database.append(request);
    database.commit();
    database.processTxn(request.getHdr(), request.getTxn(), null);
    database.addCommittedProposal(request);
    return request.zxid;
  }

  private Request create(String path, int bytes) {
    return propose(OpCode.create, new CreateTxn(path, new byte[bytes], ZooDefs.Ids.OPEN_ACL_UNSAFE, false, -1));
  }

  private Request setData(String path, int bytes) {
    return propose(OpCode.setData, new SetDataTxn(path, new byte[bytes], 1));
  }

  private Request propose(int type, Record txn) {
    zxid++;
    return new Request(1, 0, type, new TxnHeader(1, 0, zxid, 0, type), txn, zxid);
  }

  private static String attempt(Callable<?> step) throws Exception {
    try {
      return String.valueOf(step.call());
    } catch (IllegalStateException error) {
      return error.getMessage();
    }
  }

  private static <T> FutureTask<T> start(Callable<T> step) {
    FutureTask<T> task = new FutureTask<>(step);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    return task;
  }
}
