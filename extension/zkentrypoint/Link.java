package zkentrypoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A quorum connection. When it falls silent, a round of TCP connects tells a dead host from a slow process, because a kernel
 * answers them even while the process is paused. Time is counted in steps, so a pause of this JVM cannot shorten a wait.
 */
final class Link {
  static final int STEP_MS = 50;
  /** A silence of this length starts a round if the connection was busy. An idle one is silent for half a tick between pings. */
  private static final int EARLY_STEPS = 500 / STEP_MS;
  private static final int LATE_PING_MS = 200;
  /** A round sends one probe per step. The first go to the health port, because ZooKeeper logs a warning for each that it gets. */
  private static final int PROBES = 16;
  private static final int HEALTH_PROBES = 4;
  private static final int COOLDOWN_STEPS = 60_000 / STEP_MS;

  final long id;
  final Socket socket;
  private final int healthPort;
  private final int[] serverPorts;
  private final int overdueSteps;
  private final List<SocketChannel> probes = new ArrayList<>();
  private volatile boolean hasNewPacket;
  /** Whether this member has ever been able to connect to the host. Until then, unanswered probes mean nothing. */
  private boolean isProven;
  /** Whether only a packet can tell anything new. More probes would fill the accept backlog of a paused server. */
  private boolean awaitsPacket = true;
  private boolean isBusy;
  private boolean isDead;
  private int silentSteps;
  /** Limits the optional rounds, and so ZooKeeper's warnings, while the health port does not answer. */
  private int cooldownSteps;

  Link(long id, Socket socket, boolean isProven, int tickMs, int healthPort, int... serverPorts) {
    this.id = id;
    this.socket = socket;
    this.isProven = isProven;
    this.healthPort = healthPort;
    this.serverPorts = serverPorts;
    overdueSteps = Math.max(EARLY_STEPS, (tickMs / 2 + LATE_PING_MS) / STEP_MS);
  }

  /** Called by the thread that reads the connection. All other methods are called by the watch. */
  void recordPacket() {
    if (!hasNewPacket) hasNewPacket = true;
  }

  boolean isDead() {
    return isDead;
  }

  void step() {
    silentSteps++;
    if (cooldownSteps > 0) cooldownSteps--;
    if (hasNewPacket) {
      hasNewPacket = false;
      isBusy = silentSteps < EARLY_STEPS;
      silentSteps = 0;
      awaitsPacket = isDead = false;
      if (isProven) cancelProbes();
    }
    if (probes.isEmpty() && !isRoundDue()) return;
    int answered = findAnsweredProbe();
    boolean isRoundOver = probes.size() == PROBES;
    if (answered < 0 && !isRoundOver) answered = sendProbe();
    if (answered >= 0) {
      isProven = true;
      endRound(isHealthProbe(answered));
    } else if (isRoundOver && (silentSteps >= overdueSteps || !isProven)) {
      isDead = isProven;
      endRound(false);
    }
  }

  private boolean isRoundDue() {
    if (awaitsPacket) return false;
    if (!isProven) return cooldownSteps == 0;
    return silentSteps >= (isBusy && cooldownSteps == 0 ? EARLY_STEPS : overdueSteps);
  }

  private void endRound(boolean hasHealthPortAnswered) {
    cancelProbes();
    if (hasHealthPortAnswered) {
      isBusy = false;
      silentSteps = 0;
    } else {
      awaitsPacket = true;
      cooldownSteps = COOLDOWN_STEPS;
    }
  }

  private boolean isHealthProbe(int index) {
    return healthPort != 0 && index < HEALTH_PROBES;
  }

  /** Sends the next probe. Returns its index if it has already been answered, and otherwise -1. */
  private int sendProbe() {
    int index = probes.size();
    int port = isHealthProbe(index) ? healthPort : serverPorts[index % serverPorts.length];
    try {
      SocketChannel probe = SocketChannel.open();
      probes.add(probe);
      probe.configureBlocking(false);
      return probe.connect(new InetSocketAddress(socket.getInetAddress(), port)) ? index : -1;
    } catch (IOException error) {
      return countsAsAnswer(error) ? index : -1;
    }
  }

  private int findAnsweredProbe() {
    for (int index = 0; index < probes.size(); index++) {
      try {
        if (probes.get(index).isOpen() && probes.get(index).finishConnect()) return index;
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
    for (SocketChannel probe : probes) {
      try {
        probe.close();
      } catch (IOException ignored) {
        // The descriptor is released anyway.
      }
    }
    probes.clear();
  }
}
