package zkentrypoint;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/**
 * A learner's connection to its leader. When it falls silent, TCP connects tell a dead host from a slow process, because a kernel
 * answers them even while the process is paused. Time is counted in steps, so a pause of this JVM cannot shorten a wait.
 */
final class Link {
  static final int STEP_MS = 50;
  /** A round sends one probe per step. The first go to the health port, because ZooKeeper logs a warning for each that it gets. */
  static final int PROBES = 16;
  private static final int HEALTH_PROBES = 4;
  /** A silence of this length starts a round if the connection was busy. An idle one is silent for half a tick between pings. */
  private static final int EARLY_STEPS = 500 / STEP_MS;
  private static final int LATE_PING_MS = 200;
  private static final int COOLDOWN_STEPS = 60_000 / STEP_MS;

  final long id;
  final Socket socket;
  private final int healthPort;
  private final int[] serverPorts;
  private final int overdueSteps;
  private final SocketChannel[] probes = new SocketChannel[PROBES];
  private volatile boolean hasNewPacket;
  /** Whether only a packet can tell anything new. More probes would fill the accept backlog of a paused server. */
  private boolean awaitsPacket;
  private boolean isBusy;
  private int silentSteps;
  /** The number of probes since the last packet or answer. */
  int unansweredProbes;
  /** Limits the early rounds, and so ZooKeeper's warnings, while the health port does not answer. */
  private int cooldownSteps;

  Link(long id, Socket socket, int tickMs, int healthPort, int... serverPorts) {
    this.id = id;
    this.socket = socket;
    this.healthPort = healthPort;
    this.serverPorts = serverPorts;
    overdueSteps = Math.max(EARLY_STEPS, (tickMs / 2 + LATE_PING_MS) / STEP_MS);
  }

  /** Called by the thread that reads the connection. All other methods are called by the watch. */
  void recordPacket() {
    if (!hasNewPacket) hasNewPacket = true;
  }

  boolean isDead() {
    return unansweredProbes > PROBES && silentSteps >= overdueSteps;
  }

  void step() {
    silentSteps++;
    if (cooldownSteps > 0) cooldownSteps--;
    if (hasNewPacket) {
      hasNewPacket = awaitsPacket = false;
      isBusy = silentSteps < EARLY_STEPS;
      silentSteps = 0;
      cancelProbes();
    }
    if (awaitsPacket || silentSteps < (isBusy && cooldownSteps == 0 ? EARLY_STEPS : overdueSteps)) return;
    int answered = findAnsweredProbe();
    if (answered < 0) answered = sendProbe(unansweredProbes++ % PROBES);
    if (answered < 0) return;
    cancelProbes();
    if (isHealthProbe(answered)) {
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
