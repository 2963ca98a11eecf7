package zkentrypoint.database;

import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.zookeeper.server.TxnLogProposalIterator;
import org.apache.zookeeper.server.quorum.Leader.Proposal;

/**
 * The logged transactions for a DIFF sync. LearnerHandler.syncFollower asks for them under the lock that every commit
 * needs, so they are read before that. Only those that have left the commit log in between are read under the lock.
 *
 * <p>Threads: only the LearnerHandler that has created it uses it.
 */
final class LogDiff extends TxnLogProposalIterator {
    private final Queue<Proposal> alreadyRead = new ArrayDeque<>();
    private final HeapBudget.Claim claim;

    /** Reads ahead until the log has caught up with the commit log, or has stopped early. */
    LogDiff(ContinuousLog log, HeapBudget.Claim claim) {
        super(log);
        this.claim = claim;
        while (super.hasNext() && !log.isAtEnd()) {
            alreadyRead.add(super.next());
        }
        boolean hasStoppedEarly = !super.hasNext();
        if (hasStoppedEarly) alreadyRead.clear();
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
