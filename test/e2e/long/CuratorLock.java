import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;

/**
 * A client of Curator's lock recipe. Arguments: the connection string and the path of the lock. It answers each line of standard input:
 * "acquire" with whether it got the lock within five seconds, "release" with "released", and "session" with its session id.
 */
public final class CuratorLock {
    /** The session timeout is longer than any restore in the test, so that only the restore itself can end a session. */
    private static final int SESSION_TIMEOUT_MS = 600_000;

    public static void main(String[] args) throws Exception {
        PrintStream answers = System.out;
        // Send library logs to standard error, because standard output is reserved for the answers.
        System.setOut(System.err);
        CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], SESSION_TIMEOUT_MS, 120_000, new RetryForever(200));
        client.start();
        InterProcessMutex lock = new InterProcessMutex(client, args[1]);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            // This request blocks until the client is connected with a valid session.
            client.checkExists().forPath("/");
            if (command.equals("acquire")) {
                answers.println(lock.acquire(5, TimeUnit.SECONDS));
            } else if (command.equals("release")) {
                lock.release();
                answers.println("released");
            } else {
                answers.println(client.getZookeeperClient().getZooKeeper().getSessionId());
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
