package zkentrypoint.failover;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import org.apache.zookeeper.server.quorum.LearnerHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A learner's connection to its leader. When it falls silent, TCP connects tell a dead host from a slow process,
 * because a kernel answers them even while the process is paused. Time is counted in steps, so a pause of this JVM
 * cannot shorten a wait.
 *
 * <p>Threads: the QuorumPeer, which reads the connection, calls {@link #recordPacket}. The
 * {@link DeadNodeWatch} calls the other methods, and alone uses the fields that say nothing else.
 */
public final class Link {
    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    static final int STEP_MS = 50;
    /** A round sends one probe per step, so it takes 800 ms. */
    static final int PROBES_PER_ROUND = 16;
    /** The first probes of a round go to the health port, because ZooKeeper logs a warning for each that it gets. */
    private static final int HEALTH_PROBES = 4;
    /** A silence of this length starts a round. A leader with a lease sends a ping every Ping.INTERVAL_MS. */
    private static final int SILENCE_MS = 500;

    private static final int NO_ANSWER = -1;

    final long leaderId;
    final Socket socket;
    final LeaderPings pings;
    private final int healthPort;
    private final int[] serverPorts;
    private final SocketChannel[] probes = new SocketChannel[PROBES_PER_ROUND];
    /** The QuorumPeer sets it, and the DeadNodeWatch clears it. */
    private volatile boolean hasNewPacket;
    /** Whether only a packet can tell anything new. More probes would fill the accept backlog of a paused server. */
    private boolean awaitsPacket;

    private int silentSteps;
    private int unansweredProbes;

    Link(long leaderId, Socket socket, LeaderPings pings, int healthPort, int... serverPorts) {
        this.leaderId = leaderId;
        this.socket = socket;
        this.pings = pings;
        this.healthPort = healthPort;
        this.serverPorts = serverPorts;
    }

    void recordPacket() {
        hasNewPacket = true;
    }

    /** Returns the number of probes since the last packet or answer. */
    int getUnansweredProbes() {
        return unansweredProbes;
    }

    boolean leave() {
        return pings.leave(() -> abort(socket));
    }

    /** Called every STEP_MS. */
    void step() {
        silentSteps++;
        if (hasNewPacket) endSilence();
        if (awaitsPacket || silentSteps < SILENCE_MS / STEP_MS || !pings.mayLeave()) return;
        int answered = findAnsweredProbe();
        if (answered == NO_ANSWER) answered = sendNextProbe();
        if (answered == NO_ANSWER) return;
        cancelProbes();
        if (isHealthProbe(answered)) {
            silentSteps = 0;
        } else {
            awaitsPacket = true;
        }
    }

    private void endSilence() {
        awaitsPacket = false;
        hasNewPacket = false;
        silentSteps = 0;
        cancelProbes();
    }

    private boolean isHealthProbe(int index) {
        return healthPort != 0 && index < HEALTH_PROBES;
    }

    /** Replaces a probe of the previous round. Returns its index if it is answered at once, and otherwise NO_ANSWER. */
    private int sendNextProbe() {
        int index = unansweredProbes % PROBES_PER_ROUND;
        unansweredProbes++;
        int port = isHealthProbe(index) ? healthPort : serverPorts[index % serverPorts.length];
        closeProbe(index);
        try {
            probes[index] = SocketChannel.open();
            probes[index].configureBlocking(false);
            boolean isConnected = probes[index].connect(new InetSocketAddress(socket.getInetAddress(), port));
            return isConnected ? index : NO_ANSWER;
        } catch (IOException error) {
            return countsAsAnswer(error) ? index : NO_ANSWER;
        }
    }

    private int findAnsweredProbe() {
        for (int index = 0; index < PROBES_PER_ROUND; index++) {
            SocketChannel probe = probes[index];
            try {
                if (probe != null && probe.isOpen() && probe.finishConnect()) return index;
            } catch (IOException error) {
                if (countsAsAnswer(error)) return index;
            }
        }
        return NO_ANSWER;
    }

    /** A refusal comes from a living host. A local error, such as a lack of descriptors, is no evidence against it. */
    private static boolean countsAsAnswer(IOException error) {
        return !(error instanceof NoRouteToHostException || error.toString().contains("Network is unreachable"));
    }

    void cancelProbes() {
        for (int index = 0; index < PROBES_PER_ROUND; index++) {
            closeProbe(index);
        }
        unansweredProbes = 0;
    }

    private void closeProbe(int index) {
        try {
            if (probes[index] != null) probes[index].close();
        } catch (IOException ignored) {
            // The descriptor is released anyway.
        }
        probes[index] = null;
    }

    /** Disconnects a learner without waiting for it. Any thread of the leader may call this. */
    public static void disconnect(LearnerHandler learner) {
        forbidLingering(learner.getSocket());
        learner.shutdown();
    }

    private static void abort(Socket connection) {
        try (Socket socket = connection) {
            forbidLingering(socket);
        } catch (IOException error) {
            LOG.debug("The connection did not close cleanly", error);
        }
    }

    /** Otherwise, closing a TLS socket waits for a writer that is blocked on its peer (SSLSocketImpl.closeNotify). */
    private static void forbidLingering(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
        } catch (IOException error) {
            LOG.debug("The connection is already closed", error);
        }
    }
}
