package zkentrypoint.heap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.apache.zookeeper.server.auth.ServerAuthenticationProvider;
import org.apache.zookeeper.txn.CloseSessionTxn;

/**
 * Keeps every transaction within what plain ZooKeeper can read. ZooKeeper limits the size of a request, but not that of
 * its transaction. A larger one makes the followers leave their leader, and a log unreadable. It has no state.
 */
public final class TransactionLimit {
    /** If the supervisor has raised what this server can read, it passes the usual limit (src/supervisor/jvm/read-limit.ts). */
    public static final long MAX_BYTES = Long.getLong("zkentrypoint.maxTransactionBytes", getReadLimit());
    /** The header, the digest and a count. */
    private static final int ENVELOPE_BYTES = 48;

    private static final int SEQUENCE_NUMBER_BYTES = 10;

    private TransactionLimit() {}

    /** BinaryInputArchive keeps this to itself. */
    private static long getReadLimit() {
        int extraBytes = Integer.getInteger("zookeeper.jute.maxbuffer.extrasize", BinaryInputArchive.maxBuffer);
        return (long) BinaryInputArchive.maxBuffer + Math.max(1024, extraBytes);
    }

    /** Returns the size of the transaction for a write, or a few bytes more (PrepRequestProcessor.pRequest2Txn). */
    public static long predictBytes(Record write, List<Id> identities) {
        // A learner sends its client's identities to the leader with each write, and the same limit applies to them.
        if (write instanceof AuthPacket packet)
            return ENVELOPE_BYTES + measure(new Id("", new String(packet.getAuth(), UTF_8)));
        // Invalid UTF-8 grows when it is decoded, so the length of the request does not tell its size.
        long bytes = ENVELOPE_BYTES + measure(write);
        if (!(write instanceof MultiOperationRecord)) return bytes + predictGrowth(write, identities);
        for (Op operation : (MultiOperationRecord) write) {
            bytes += predictGrowth(operation.toRequestRecord(), identities);
            if (bytes > MAX_BYTES) break;
        }
        return bytes;
    }

    private static long predictGrowth(Record write, List<Id> identities) {
        if (write instanceof SetACLRequest request) return predictAclGrowth(request.getAcl(), identities);
        if (write instanceof CreateRequest create)
            return predictAclGrowth(create.getAcl(), identities) + predictPathGrowth(create.getFlags());
        if (write instanceof CreateTTLRequest create)
            return predictAclGrowth(create.getAcl(), identities) + predictPathGrowth(create.getFlags());
        return 0;
    }

    private static int predictPathGrowth(int flags) {
        return CreateMode.fromFlag(flags, CreateMode.PERSISTENT).isSequential() ? SEQUENCE_NUMBER_BYTES : 0;
    }

    /** Each distinct entry of the scheme "auth" becomes one for each identity (PrepRequestProcessor.fixupACL). */
    private static long predictAclGrowth(List<ACL> acl, List<Id> identities) {
        if (acl == null) return 0;
        long replacedBytes = 0;
        Set<List<Object>> distinct = new HashSet<>();
        for (ACL entry : acl) {
            if (!"auth".equals(entry.getId().getScheme())) continue;
            replacedBytes += measure(entry);
            distinct.add(List.of(entry.getPerms(), String.valueOf(entry.getId().getId())));
        }
        return distinct.isEmpty() ? 0 : distinct.size() * measureExpansion(identities) - replacedBytes;
    }

    private static long measureExpansion(List<Id> identities) {
        long bytes = 0;
        for (Id identity : identities) {
            ServerAuthenticationProvider provider = ProviderRegistry.getServerProvider(identity.getScheme());
            if (provider != null && provider.isAuthenticated()) bytes += measure(new ACL(0, identity));
        }
        return bytes;
    }

    /**
     * Leaves paths out of the end of a session whose ephemeral znodes do not fit. Every version deletes the others too,
     * in the same transaction (DataTree.killSession). The list only lets a replay update the parents of znodes that a
     * snapshot already lacks (ZOOKEEPER-3145), so one child of each parent is enough.
     */
    public static Record shortenSessionEnd(Record txn) {
        if (!(txn instanceof CloseSessionTxn) || ENVELOPE_BYTES + measure(txn) <= MAX_BYTES) return txn;
        Set<String> parents = new HashSet<>();
        List<String> kept = new ArrayList<>();
        long bytes = ENVELOPE_BYTES;
        for (String path : ((CloseSessionTxn) txn).getPaths2Delete()) {
            if (!parents.add(path.substring(0, path.lastIndexOf('/')))) continue;
            bytes += measure(new CloseSessionTxn(List.of(path)));
            if (bytes > MAX_BYTES) break;
            kept.add(path);
        }
        return new CloseSessionTxn(kept);
    }

    /** Adds the omitted paths again before a transaction is applied. ZooKeeper would log all of them as unexpected. */
    public static Record completeSessionEnd(Record txn, long sessionId, DataTree tree) {
        if (!(txn instanceof CloseSessionTxn)) return txn;
        Collection<String> listed = ((CloseSessionTxn) txn).getPaths2Delete();
        Set<String> owned = tree.getEphemerals(sessionId);
        if (owned.size() <= listed.size()) return txn;
        owned.addAll(listed);
        return new CloseSessionTxn(new ArrayList<>(owned));
    }

    /** Includes the checksum, the length and the end mark of a record in the log. */
    public static long measureLogged(Record txn) {
        return Long.BYTES + Integer.BYTES + 1 + ENVELOPE_BYTES + (txn == null ? 0 : measure(txn));
    }

    private static long measure(Record record) {
        DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
        try {
            record.serialize(new BinaryOutputArchive(counter), "record");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return counter.size();
    }
}
