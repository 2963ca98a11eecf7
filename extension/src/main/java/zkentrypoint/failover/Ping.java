package zkentrypoint.failover;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.server.quorum.Learner;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPacket;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * The stamp that a leader with a {@link Lease} puts into the zxid of its pings. Every version of ZooKeeper returns that
 * field unread (Learner.ping). A stamp is negative, so it is never mistaken for a zxid.
 *
 * <pre>
 * bit 63      always set
 * bits 60-62  MAY_LEAVE, KEEPS_LEASE and LEFT_EARLY
 * bits 40-59  the age of the lease, up to 29 hours
 * bit 39      UNHEARD
 * bits 0-38   the time of sending, which lasts for 17 years
 * </pre>
 */
public final class Ping {
    static final int INTERVAL_MS = 200;
    /** Set by the leader: a learner may leave before syncLimit has passed. */
    static final long MAY_LEAVE = 1L << 62;
    /** Set in the answer: this learner disconnects its clients when the lease no longer covers them. */
    static final long KEEPS_LEASE = 1L << 61;
    /** Set in the answer: this learner has just left another leader early, which may still have clients. */
    static final long LEFT_EARLY = 1L << 60;
    /** Set by the leader: no answer arrives from this learner, so the sessions of its clients are running out. */
    static final long UNHEARD = 1L << 39;

    private static final int AGE_SHIFT = 40;
    private static final long SENT_MS_MASK = UNHEARD - 1;
    private static final long MAX_AGE = (1 << 20) - 1;
    private static final long AGE_UNIT_MS = 100;

    /** Is told about the packets on one connection, in the thread that reads it. */
    public interface Listener {
        /** Called for every packet. */
        default void onPacket() {}

        /** Called for each ping that has a stamp. ZooKeeper gets the result in place of the stamp. */
        long onStamp(long stamp);
    }

    private Ping() {}

    static long stamp(long sentMs, long leaseAgeMs) {
        long age = Math.min(MAX_AGE, leaseAgeMs / AGE_UNIT_MS);
        return Long.MIN_VALUE | (age << AGE_SHIFT) | sentMs;
    }

    static long getSentMs(long stamp) {
        return stamp & SENT_MS_MASK;
    }

    static long getLeaseAgeMs(long stamp) {
        return ((stamp >> AGE_SHIFT) & MAX_AGE) * AGE_UNIT_MS;
    }

    static boolean hasFlag(long stamp, long flag) {
        return (stamp & flag) != 0;
    }

    /** Listens to the pings that a learner gets. Only the thread of the learner may call this. */
    static void listenToLeader(Learner learner, Listener listener) {
        ZooKeeperInternals.setInput(learner, new ListeningInput(ZooKeeperInternals.getInput(learner), listener));
    }

    /** Listens to the answers of a learner. Only its handler may call this. */
    public static void listenToLearner(LearnerHandler handler, Listener listener) {
        ZooKeeperInternals.setInput(handler, new ListeningInput(ZooKeeperInternals.getInput(handler), listener));
    }

    /** Stamps the pings to a learner that has synced. Only its handler may call this. */
    public static void stampPingsOf(LearnerHandler handler, LeaseKeeper lease) {
        BinaryOutputArchive output = ZooKeeperInternals.getOutput(handler);
        ZooKeeperInternals.setOutput(handler, new StampingOutput(output, lease::now, () -> lease.stampPing(handler)));
    }

    /** ZooKeeper only calls readRecord on this archive. */
    private static final class ListeningInput extends BinaryInputArchive {
        private final InputArchive input;
        private final Listener listener;

        ListeningInput(InputArchive input, Listener listener) {
            super(null);
            this.input = input;
            this.listener = listener;
        }

        @Override
        public void readRecord(Record record, String tag) throws IOException {
            input.readRecord(record, tag);
            listener.onPacket();
            QuorumPacket packet = (QuorumPacket) record;
            if (packet.getType() == ZooKeeperInternals.PING && packet.getZxid() < 0) {
                packet.setZxid(listener.onStamp(packet.getZxid()));
            }
        }
    }

    /**
     * Stamps each ping as it leaves the queue. If a ping is stuck behind proposals, another is sent in its place. Only
     * the thread that sends the learner's packets uses it, and only through writeRecord.
     */
    private static final class StampingOutput extends BinaryOutputArchive {
        private final BinaryOutputArchive output;
        private final LongSupplier stamps;
        private final LongSupplier clockMs;
        private long lastPingMs;

        StampingOutput(BinaryOutputArchive output, LongSupplier clockMs, LongSupplier stamps) {
            super(null);
            this.output = output;
            this.clockMs = clockMs;
            this.stamps = stamps;
            lastPingMs = clockMs.getAsLong();
        }

        @Override
        public void writeRecord(Record record, String tag) throws IOException {
            boolean isPing = ((QuorumPacket) record).getType() == ZooKeeperInternals.PING;
            long nowMs = clockMs.getAsLong();
            if (isPing || nowMs - lastPingMs > INTERVAL_MS) {
                lastPingMs = nowMs;
                output.writeRecord(new QuorumPacket(ZooKeeperInternals.PING, stamps.getAsLong(), null, null), tag);
            }
            if (!isPing) output.writeRecord(record, tag);
        }
    }
}
