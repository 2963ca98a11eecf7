import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Writes a snapshot and a transaction log of any size with the classes of ZooKeeper 3.9, without a server.
 * Arguments: DATA_DIR LOG_DIR ZNODES TRANSACTIONS BYTES_PER_TRANSACTION HAS_ONE_PARENT
 *
 * The tree resembles that of ClickHouse: 100 tables with 10 replicas each, and the parts below them. A znode takes about 230 bytes in the
 * snapshot and 450 bytes of heap. The data is in epoch 1, and its last transaction has the current time.
 */
public final class LargeData {
    private static final int TABLES = 100;
    private static final int REPLICAS = 10;
    private static final int BYTES_PER_PART = 100;

    private final DataTree tree = new DataTree();
    private final Random random = new Random(1);
    private long zxid = 1L << 32;
    private long timeMs;
    private boolean hasOneParent;

    public static void main(String[] args) throws Exception {
        int transactions = Integer.parseInt(args[3]);
        Path versionDir = Path.of(args[0], "version-2");
        FileTxnSnapLog files = new FileTxnSnapLog(new File(args[1]), new File(args[0]));
        LargeData data = new LargeData();
        data.timeMs = System.currentTimeMillis() - transactions;
        data.hasOneParent = Boolean.parseBoolean(args[5]);
        data.createTree(Integer.parseInt(args[2]));
        files.save(data.tree, new ConcurrentHashMap<>(), false);
        Files.setLastModifiedTime(versionDir.resolve("snapshot." + Long.toHexString(data.zxid)), FileTime.fromMillis(data.timeMs));
        data.appendTransactions(files, transactions, Integer.parseInt(args[4]));
        files.close();
        for (String name : List.of("currentEpoch", "acceptedEpoch")) {
            Files.writeString(versionDir.resolve(name), "1");
        }
    }

    private void createTree(int znodes) throws Exception {
        create("/clickhouse", 0);
        create("/clickhouse/tables", 0);
        for (int table = 0; table < TABLES; table++) {
            create(tablePath(table), 0);
            for (int replica = 0; replica < REPLICAS; replica++) {
                String path = tablePath(table) + "/r" + replica;
                create(path, 0);
                for (int part = 0; part < znodes / (TABLES * REPLICAS); part++) {
                    create(hasOneParent ? queuePath(zxid) : path + "/202612_" + part + "_" + part + "_0", BYTES_PER_PART);
                }
            }
        }
        tree.lastProcessedZxid = zxid;
    }

    private void appendTransactions(FileTxnSnapLog files, int count, int bytes) throws Exception {
        for (int index = 0; index < count; index++) {
            int type = hasOneParent ? ZooDefs.OpCode.create : ZooDefs.OpCode.setData;
            TxnHeader header = new TxnHeader(1, index, ++zxid, ++timeMs, type);
            Record change = hasOneParent
                ? new CreateTxn(queuePath(zxid), randomText(bytes), ZooDefs.Ids.OPEN_ACL_UNSAFE, false, -1)
                : new SetDataTxn(tablePath(index % TABLES), randomText(bytes), index / TABLES + 1);
            files.append(new Request(1, index, type, header, change, zxid));
        }
        files.commit();
    }

    private void create(String path, int bytes) throws Exception {
        tree.createNode(path, randomText(bytes), ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, ++zxid, timeMs);
    }

    private static String queuePath(long number) {
        return tablePath(0) + "/r0/log-" + number;
    }

    private static String tablePath(int table) {
        return "/clickhouse/tables/events_" + table;
    }

    private byte[] randomText(int bytes) {
        byte[] text = new byte[bytes];
        random.nextBytes(text);
        for (int index = 0; index < bytes; index++) {
            text[index] = (byte) Character.forDigit(text[index] & 15, 16);
        }
        return text;
    }
}
