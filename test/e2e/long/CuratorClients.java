import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;

/**
 * Runs Apache Curator clients with default settings. Each input line with a connection string starts another client. An empty line
 * prints, for each client, whether it connects within the timeout (the argument, in milliseconds) and its current connection string.
 */
public final class CuratorClients {
    public static void main(String[] args) throws Exception {
        long timeoutMs = Long.parseLong(args[0]);
        PrintStream responses = System.out;
        // Send library logs to standard error, because standard output is reserved for the responses.
        System.setOut(System.err);
        List<CuratorFramework> clients = new ArrayList<>();
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.isEmpty()) {
                responses.println(describeConnections(clients, System.currentTimeMillis() + timeoutMs));
            } else {
                CuratorFramework client = CuratorFrameworkFactory.newClient(line, new RetryForever(200));
                client.start();
                clients.add(client);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static String describeConnections(List<CuratorFramework> clients, long deadlineMs) throws Exception {
        List<String> states = new ArrayList<>();
        for (CuratorFramework client : clients) {
            int remainingMs = (int) Math.max(1, deadlineMs - System.currentTimeMillis());
            boolean isConnected = client.blockUntilConnected(remainingMs, TimeUnit.MILLISECONDS);
            states.add((isConnected ? "connected " : "lost ") + client.getZookeeperClient().getCurrentConnectionString());
        }
        return String.join(" ", states);
    }
}
