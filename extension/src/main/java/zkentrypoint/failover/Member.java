package zkentrypoint.failover;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import javax.security.sasl.SaslException;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.flexible.QuorumVerifier;

/**
 * A QuorumPeer with the parts that take part in a failover.
 *
 * <p>Threads: the main thread configures it before it starts. After that, only its own thread writes its fields.
 */
@SuppressWarnings("this-escape") // The parts only store the reference.
public abstract class Member extends QuorumPeer {
    /** A copy of the server id, whose getter was renamed within ZooKeeper 3.8. Set before any other thread starts. */
    long myId;
    /** Set while this server leads. The {@link DeadNodeWatch} reads it. */
    public volatile LeaseKeeper lease;

    public final Candidacy candidacy = new Candidacy(this);
    public final StepDown stepDown = new StepDown(this);
    public final DeadNodeWatch deadNodeWatch = new DeadNodeWatch(this);

    protected Member() throws SaslException {}

    @Override
    public void setMyid(long id) {
        myId = id;
        super.setMyid(id);
    }

    public long getInitLimitMs() {
        return (long) getTickTime() * getInitLimit();
    }

    public long getSyncLimitMs() {
        return (long) getTickTime() * getSyncLimit();
    }

    /** Checks whether the voters among these servers are a quorum. Any thread may call this. */
    public boolean isQuorum(Collection<Long> ids) {
        QuorumVerifier verifier = getQuorumVerifier();
        Set<Long> voters = new HashSet<>(ids);
        voters.retainAll(verifier.getVotingMembers().keySet());
        return verifier.containsQuorum(voters);
    }
}
