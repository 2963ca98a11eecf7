package zkentrypoint;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.quorum.Leader.Proposal;

/**
 * The logged transactions for a DIFF sync. LearnerHandler.syncFollower asks for them under the lock that every commit needs, so
 * they are read before that. Only those that have left the commit log in between are read under the lock.
 */
final class LogDiff extends TxnLogProposalIterator {
  private final Queue<Proposal> alreadyRead = new ArrayDeque<>();
  private final HeapBudget.Claim claim;

  /** Reads ahead until the log has caught up with {@code end}, which advances with each commit, or has stopped early. */
  LogDiff(ContinuousLog log, LongSupplier end, HeapBudget.Claim claim) {
    super(log);
    this.claim = claim;
    while (super.hasNext() && log.getHeader().getZxid() < end.getAsLong()) alreadyRead.add(super.next());
    if (!super.hasNext()) alreadyRead.clear();
  }

  @Override
  public boolean hasNext() {
    return !alreadyRead.isEmpty() || super.hasNext();
  }

  @Override
  public Proposal next() {
    return alreadyRead.isEmpty() ? super.next() : alreadyRead.remove();
  }

  @Override
  public void close() {
    claim.markQueued();
    super.close();
  }
}
