package zkentrypoint;

import java.io.EOFException;
import java.io.IOException;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.server.DataTree;
import org.slf4j.LoggerFactory;

/**
 * A data tree that loads a snapshot whichever value digest.enabled had when it was written. ZooKeeper 3.9 ends a snapshot with the
 * digest and the last zxid. Both are optional and neither is labeled, so it mistakes one for the other and rejects the file
 * (FileSnap.deserialize). The tree has passed its own checksum by then, and the zxid is taken from the file name anyway.
 */
class TolerantTree extends DataTree {
  @Override
  public boolean deserializeZxidDigest(InputArchive snapshot, long zxid) throws IOException {
    try {
      if (super.deserializeZxidDigest(snapshot, zxid)) return true;
    } catch (IOException error) {
      LoggerFactory.getLogger(TolerantTree.class).info("The snapshot has no readable digest: {}", error.toString());
    }
    try {
      for (; ; ) snapshot.readByte("rest");
    } catch (EOFException end) {
      return false;
    }
  }
}
