package zkentrypoint;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.common.Time;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.apache.zookeeper.server.quorum.QuorumPacket;

/**
 * What a leader with a {@link Lease} puts into the zxid of its pings. Every version of ZooKeeper returns that field unread
 * (Learner.ping). A stamp is negative, so it is never mistaken for a zxid.
 */
final class Ping {
  static final int INTERVAL_MS = 200;
  /** Set by the leader: a learner may leave before syncLimit has passed. */
  static final long MAY_LEAVE = 1L << 62;
  /** Set in the answer: this learner disconnects its clients when the lease no longer covers them. */
  static final long KEEPS_LEASE = 1L << 61;
  /** Set in the answer: this learner has just left another leader early, which may still have clients. */
  static final long LEFT_EARLY = 1L << 60;
  /** Leader.PING is not public. */
  private static final int TYPE = 5;
  /** The low bits hold the time of sending, which lasts for 34 years, and the next ones the age of the lease, up to 29 hours. */
  private static final int TIME_BITS = 40;
  static final long SENT_MS_MASK = (1L << TIME_BITS) - 1;
  private static final long MAX_AGE = (1 << 20) - 1;
  private static final long AGE_UNIT_MS = 100;

  private Ping() {}

  static long stamp(long sentMs, long leaseAgeMs) {
    return Long.MIN_VALUE | Math.min(MAX_AGE, leaseAgeMs / AGE_UNIT_MS) << TIME_BITS | sentMs;
  }

  static long getLeaseAgeMs(long stamp) {
    return (stamp >> TIME_BITS & MAX_AGE) * AGE_UNIT_MS;
  }

  /** Passes each stamp that {@code reader} receives through {@code listener}, and reports every packet. */
  static void listen(Object reader, Class<?> type, String fieldName, Runnable onPacket, LongUnaryOperator listener) {
    wrap(reader, type, fieldName, archive -> new BinaryInputArchive(null) {
      @Override
      public void readRecord(Record record, String tag) throws IOException {
        ((InputArchive) archive).readRecord(record, tag);
        onPacket.run();
        QuorumPacket packet = (QuorumPacket) record;
        if (packet.getType() == TYPE && packet.getZxid() < 0) packet.setZxid(listener.applyAsLong(packet.getZxid()));
      }
    });
  }

  /** Stamps each ping as it leaves the queue of a synced learner. If a ping is stuck behind proposals, another is sent in its place. */
  static void send(LearnerHandler handler, LongSupplier stamps) {
    wrap(handler, LearnerHandler.class, "oa", archive -> new BinaryOutputArchive(null) {
      private long lastPingMs = Time.currentElapsedTime();

      @Override
      public void writeRecord(Record record, String tag) throws IOException {
        boolean isPing = ((QuorumPacket) record).getType() == TYPE;
        long nowMs = Time.currentElapsedTime();
        if (isPing || nowMs - lastPingMs > INTERVAL_MS) {
          lastPingMs = nowMs;
          ((BinaryOutputArchive) archive).writeRecord(new QuorumPacket(TYPE, stamps.getAsLong(), null, null), tag);
        }
        if (!isPing) ((BinaryOutputArchive) archive).writeRecord(record, tag);
      }
    });
  }

  /** ZooKeeper calls no method of ours with a packet, so this wraps its private archive. QuorumPeerMain has checked that it exists. */
  private static void wrap(Object owner, Class<?> type, String fieldName, UnaryOperator<Object> wrapper) {
    try {
      Field field = type.getDeclaredField(fieldName);
      field.setAccessible(true);
      field.set(owner, wrapper.apply(field.get(owner)));
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
