package zkentrypoint.database;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.apache.zookeeper.txn.SetACLTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;

/**
 * Makes ZooKeeper write snapshots while znodes and their ACLs come and go (ZOOKEEPER-4689), and loads them again.
 *
 * <p>Arguments: a command and directories. "write" fills each directory from a seed of its own. "plain" and "extended" load each
 * one with that data tree, and print whether every znode has the ACL that it had when it was written.
 */
public final class FuzzySnapshots extends DataTree {
  private final Random random;
  private final FileTxnSnapLog files;

  private FuzzySnapshots(int seed, FileTxnSnapLog files) {
    random = new Random(seed);
    this.files = files;
    lastProcessedZxid = 1L << 32;
  }

  public static void main(String[] args) throws Exception {
    for (int index = 1; index < args.length; index++) {
      File directory = new File(args[index]);
      FileTxnSnapLog files = new FileTxnSnapLog(directory, directory);
      File expected = new File(directory, "acls");
      if (args[0].equals("write")) {
        FuzzySnapshots tree = new FuzzySnapshots(index, files);
        tree.change(60);
        files.save(tree, new ConcurrentHashMap<>(), true);
        tree.change(5);
        files.commit();
        Files.writeString(expected.toPath(), listAcls(tree, "", new TreeMap<>()).toString());
      } else {
        DataTree tree = args[0].equals("plain") ? new DataTree() : new TolerantTree();
        try {
          files.restore(tree, new ConcurrentHashMap<>(), (header, txn, digest) -> {});
          boolean isRight = listAcls(tree, "", new TreeMap<>()).toString().equals(Files.readString(expected.toPath()));
          System.out.println("result: " + (isRight ? "right" : "wrong ACLs"));
        } catch (RuntimeException error) {
          System.out.println("result: " + error.getMessage());
        }
      }
      files.close();
    }
    System.exit(0);
  }

  private static Map<String, List<ACL>> listAcls(DataTree tree, String path, Map<String, List<ACL>> acls) {
    DataNode node = tree.getNode(path);
    acls.put(path, tree.getACL(node));
    for (String child : node.getChildren()) listAcls(tree, path + "/" + child, acls);
    return acls;
  }

  @Override
  public void serializeNodeData(OutputArchive archive, String path, DataNode node) throws IOException {
    super.serializeNodeData(archive, path, node);
    change(random.nextInt(12));
  }

  private void change(int count) throws IOException {
    for (int left = count; left > 0; left--) {
      String parent = "/" + random.nextInt(4);
      String path = getNode(parent) == null || random.nextInt(5) == 0 ? parent : parent + "/" + random.nextInt(4);
      DataNode node = getNode(path);
      // Some ACLs are shared, and most belong to one znode.
      List<ACL> acl = List.of(new ACL(31, new Id("digest", "user" + random.nextInt(random.nextInt(4) == 0 ? 3 : 1_000_000) + ":x")));
      int choice = random.nextInt(4);
      if (node == null) apply(OpCode.create, new CreateTxn(path, new byte[1], acl, false, -1));
      else if (choice == 0) apply(OpCode.setACL, new SetACLTxn(path, acl, node.stat.getAversion() + 1));
      else if (choice == 1 || !node.getChildren().isEmpty()) apply(OpCode.setData, new SetDataTxn(path, new byte[2], node.stat.getVersion() + 1));
      else apply(OpCode.delete, new DeleteTxn(path));
    }
  }

  private void apply(int type, Record txn) throws IOException {
    TxnHeader header = new TxnHeader(1, 0, lastProcessedZxid + 1, System.currentTimeMillis(), type);
    files.append(new Request(1, 0, type, header, txn, header.getZxid()));
    processTxn(header, txn);
  }
}
