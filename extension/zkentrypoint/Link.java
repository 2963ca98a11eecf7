package zkentrypoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import org.apache.zookeeper.common.Time;

/**
 * A learner's connection to its leader. When it falls silent, TCP connects tell a dead host from a slow process, because a kernel
 * answers them even while the process is paused. Time is counted in steps, so a pause of this JVM cannot shorten a wait.
 */
final class Link {
  static final int STEP_MS = 50;
  /** A round sends one probe per step. The first go to the health port, because ZooKeeper logs a warning for each that it gets. */
  static final int PROBES = 16;
  private static final int HEALTH_PROBES = 4;
  /** A silence of this length starts a round. A leader with a lease sends five pings a second. */
  private static final int SILENT_STEPS = 500 / STEP_MS;
  /** Allows for clocks that run at different rates. */
  private static final long LEASE_MARGIN_MS = 300;

  final long id;
  final Socket socket;
  private final int healthPort;
  private final int[] serverPorts;
  private final SocketChannel[] probes = new SocketChannel[PROBES];
  /** Set by the thread that reads the connection. */
  volatile boolean hasNewPacket;
  /** Whether only a packet can tell anything new. More probes would fill the accept backlog of a paused server. */
  private boolean awaitsPacket;
  private int silentSteps;
  private long heardMs = Time.currentElapsedTime();
  /** The number of probes since the last packet or answer. */
  int unansweredProbes;
  /** The last stamp from the leader, or 0 if it keeps no lease. */
  private long stamp;
  private long stampReadMs;

  Link(long id, Socket socket, int healthPort, int... serverPorts) {
    this.id = id;
    this.socket = socket;
    this.healthPort = healthPort;
    this.serverPorts = serverPorts;
  }

  /** Called by the thread that reads the connection. All other methods are called by the watch. */
  synchronized void recordPing(long newStamp) {
    stamp = newStamp;
    stampReadMs = Time.currentElapsedTime();
  }

  synchronized long getLeaseAgeMs() {
    return stamp == 0 ? 0 : Ping.getLeaseAgeMs(stamp) + Time.currentElapsedTime() - stampReadMs;
  }

  synchronized long getSilenceMs() {
    return stamp == 0 ? 0 : Time.currentElapsedTime() - heardMs;
  }

  synchronized boolean mayLeave() {
    return (stamp & Ping.MAY_LEAVE) != 0;
  }

  /** Closes the connection if the lease from this learner's last answer has ended. The lock keeps it from answering in between. */
  synchronized boolean leave() {
    if (!mayLeave() || Time.currentElapsedTime() - stampReadMs < Lease.DURATION_MS + LEASE_MARGIN_MS) return false;
    DeadNodeWatch.abort(socket);
    return true;
  }

  void step() {
    silentSteps++;
    if (hasNewPacket) {
      hasNewPacket = awaitsPacket = false;
      heardMs = Time.currentElapsedTime();
      silentSteps = 0;
      cancelProbes();
    }
    if (awaitsPacket || silentSteps < SILENT_STEPS || !mayLeave()) return;
    int answered = findAnsweredProbe();
    if (answered < 0) answered = sendProbe(unansweredProbes++ % PROBES);
    if (answered < 0) return;
    cancelProbes();
    if (isHealthProbe(answered)) silentSteps = 0;
    else awaitsPacket = true;
  }

  private boolean isHealthProbe(int index) {
    return healthPort != 0 && index < HEALTH_PROBES;
  }

  /** Replaces the probe of the previous round. Returns the index if the new one has already been answered, and otherwise -1. */
  private int sendProbe(int index) {
    int port = isHealthProbe(index) ? healthPort : serverPorts[index % serverPorts.length];
    close(index);
    try {
      probes[index] = SocketChannel.open();
      probes[index].configureBlocking(false);
      return probes[index].connect(new InetSocketAddress(socket.getInetAddress(), port)) ? index : -1;
    } catch (IOException error) {
      return countsAsAnswer(error) ? index : -1;
    }
  }

  private int findAnsweredProbe() {
    for (int index = 0; index < PROBES; index++) {
      try {
        if (probes[index] != null && probes[index].isOpen() && probes[index].finishConnect()) return index;
      } catch (IOException error) {
        if (countsAsAnswer(error)) return index;
      }
    }
    return -1;
  }

  /** A refusal comes from a living host. A local error, such as a lack of file descriptors, is no evidence against it. */
  private static boolean countsAsAnswer(IOException error) {
    return !(error instanceof NoRouteToHostException || error.toString().contains("Network is unreachable"));
  }

  void cancelProbes() {
    for (int index = 0; index < PROBES; index++) close(index);
    unansweredProbes = 0;
  }

  private void close(int index) {
    try {
      if (probes[index] != null) probes[index].close();
    } catch (IOException ignored) {
      // The descriptor is released anyway.
    }
    probes[index] = null;
  }
}
