package zkentrypoint.database;

import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.Txn;
import org.apache.zookeeper.txn.TxnHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zkentrypoint.support.ZooKeeperInternals;

/**
 * A data tree that loads intact snapshots and transactions that ZooKeeper writes but cannot load.
 *
 * <p>Threads: only the thread that loads or syncs the database uses {@link #danglingPaths}.
 */
class TolerantTree extends DataTree {
    private static final Logger LOG = LoggerFactory.getLogger(TolerantTree.class);
    /** Stands in for an ACL that the snapshot lacks. An empty list would allow everything (ZooKeeperServer.checkACL). */
    private static final List<ACL> NO_ACCESS = List.of(new ACL(0, new Id("world", "anyone")));
    /** ZOOKEEPER-4026 added both that class and the support. */
    private static final boolean HAS_CREATE2_IN_MULTI =
            DataTree.class.getResource("/org/apache/zookeeper/CreateOptions.class") != null;

    /** The znodes that were given NO_ACCESS when the snapshot was loaded. */
    private final Set<String> danglingPaths = new HashSet<>();

    /**
     * A snapshot lists the ACLs before the znodes, so it lacks those that came into use while it was written
     * (ZOOKEEPER-4689). The transactions after it have them. Until those are applied, any change of such a znode would
     * throw, and its ACL id could be given to another ACL.
     */
    @Override
    public void deserialize(InputArchive snapshot, String tag) throws IOException {
        danglingPaths.clear();
        // A corrupt snapshot that was tried first may have listed persistent znodes as ephemeral, which would delete
        // them.
        ZooKeeperInternals.forgetExpiringZnodes(this);
        super.deserialize(watchZnodes(snapshot), tag);
        // NO_ACCESS may get one of the missing ids. Each setACL then releases a reference to it that was never counted.
        for (int count = danglingPaths.size(); count > 0; count--) {
            getReferenceCountedAclCache().convertAcls(NO_ACCESS);
        }
        for (String path : danglingPaths) {
            replaceAcl(path, NO_ACCESS);
        }
        if (!danglingPaths.isEmpty()) {
            LOG.info("The snapshot lacks the ACLs of {} znodes, which the next transactions set", danglingPaths.size());
        }
    }

    /** Returns an archive that checks each znode as it is read, which is quicker than walking the tree afterwards. */
    private InputArchive watchZnodes(InputArchive snapshot) {
        Class<?>[] interfaces = {InputArchive.class};
        return (InputArchive)
                Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, new ZnodeWatcher(snapshot));
    }

    /** Passes each call on to the archive. DataTree.deserialize reads the path of a znode, and then the znode. */
    private final class ZnodeWatcher implements InvocationHandler {
        private final InputArchive snapshot;
        private String lastPath = "";

        ZnodeWatcher(InputArchive snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
            Object result;
            try {
                result = method.invoke(snapshot, args);
            } catch (InvocationTargetException error) {
                throw error.getCause();
            }
            if (result instanceof String) {
                lastPath = (String) result;
            } else if (args != null && args[0] instanceof DataNode znode && !hasAcl(znode)) {
                danglingPaths.add(lastPath);
            }
            return result;
        }
    }

    private boolean hasAcl(DataNode node) {
        try {
            getACL(node);
            return true;
        } catch (RuntimeException missing) {
            return false;
        }
    }

    private boolean lacksAcl(String path) {
        DataNode node = getNode(path);
        return node != null && getACL(node).equals(NO_ACCESS);
    }

    private void replaceAcl(String path, List<ACL> acl) {
        try {
            setACL(path, acl, getNode(path).stat.getAversion());
        } catch (NoNodeException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Before 3.9.4, ZooKeeper ignores the ACL of a create whose znode is already in the snapshot (ZOOKEEPER-4846). */
    @Override
    public void createNode(
            String path, byte[] data, List<ACL> acl, long owner, int parentCversion, long zxid, long time, Stat stat)
            throws NoNodeException, NodeExistsException {
        try {
            super.createNode(path, data, acl, owner, parentCversion, zxid, time, stat);
        } catch (NodeExistsException error) {
            if (lacksAcl(path)) replaceAcl(path, acl);
            throw error;
        }
    }

    /**
     * From 3.8.2 on, ZooKeeper logs and replicates a create2 within a multi. Earlier versions silently drop the rest of
     * such a multi (ZOOKEEPER-4026). A create has the same effect on the data.
     */
    @Override
    public ProcessTxnResult processTxn(TxnHeader header, Record txn, boolean isSubTxn) {
        if (!HAS_CREATE2_IN_MULTI && txn instanceof MultiTxn) {
            for (Txn part : ((MultiTxn) txn).getTxns()) {
                if (part.getType() == OpCode.create2) part.setType(OpCode.create);
            }
        }
        return super.processTxn(header, txn, isSubTxn);
    }

    /**
     * Names the znodes whose ACL is not in the transaction log either, because a server without this class had lost it
     * earlier.
     */
    void reportLostAcls() {
        danglingPaths.removeIf(path -> !lacksAcl(path));
        for (String path : danglingPaths) {
            LOG.warn("The ACL of {} is lost, so only the superuser can access it until it is set again", path);
        }
    }

    /**
     * ZooKeeper 3.9 ends a snapshot with the digest and the last zxid. Both are optional and neither is labeled, so after
     * a change of digest.enabled it mistakes one for the other and rejects the file (FileSnap.deserialize). The tree has
     * passed its own checksum by then, and the zxid is taken from the file name anyway.
     */
    @Override
    public boolean deserializeZxidDigest(InputArchive snapshot, long zxid) throws IOException {
        try {
            if (super.deserializeZxidDigest(snapshot, zxid)) return true;
        } catch (IOException | NumberFormatException error) {
            LOG.info("The snapshot has no readable digest: {}", error.toString());
        }
        try {
            while (true) {
                snapshot.readByte("rest");
            }
        } catch (EOFException end) {
            return false;
        }
    }
}
