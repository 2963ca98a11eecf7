package org.apache.zookeeper.server.quorum;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import zkentrypoint.support.ZooKeeperInternals;

/** A leader's handler of a learner, without a network, so its queue never drains. Its constructor is not public. */
public final class ScriptedHandler extends LearnerHandler {
    private final BlockingQueue<FutureTask<?>> tasks = new LinkedBlockingQueue<>();
    private long stamp;

    public ScriptedHandler(Leader leader, long id) throws Exception {
        this(leader, id, true);
    }

    public ScriptedHandler(Leader leader, long id, boolean hasSynced) throws Exception {
        super(new Socket(), new BufferedInputStream(InputStream.nullInputStream()), leader);
        ZooKeeperInternals.setInput(this, new BinaryInputArchive(null) {
            public void readRecord(Record packet, String tag) {}
        });
        ZooKeeperInternals.setOutput(this, new BinaryOutputArchive(null) {
            public void writeRecord(Record packet, String tag) {
                stamp = ((QuorumPacket) packet).getZxid();
            }
        });
        leader.electionFinished = true;
        setDaemon(true);
        start();
        execute(() -> {
            leader.addLearnerHandler(this);
            leader.waitForEpochAck(id, new StateSummary(0, 0));
            leader.addForwardingFollower(this);
            if (hasSynced) leader.waitForStartup();
            return null;
        });
    }

    public void answerPing() throws IOException {
        ZooKeeperInternals.getOutput(this).writeRecord(new QuorumPacket(Leader.PING, 0, null, null), "");
        ZooKeeperInternals.getInput(this).readRecord(new QuorumPacket(Leader.PING, stamp, null, null), "");
    }

    /** Runs the task in this thread, by which the leader recognizes the learner. */
    public void execute(Callable<?> task) throws Exception {
        FutureTask<?> result = new FutureTask<>(task);
        tasks.add(result);
        result.get();
    }

    public void run() {
        try {
            while (true) tasks.take().run();
        } catch (InterruptedException shutDown) {
            // The leader has disconnected the learner.
        }
    }
}
