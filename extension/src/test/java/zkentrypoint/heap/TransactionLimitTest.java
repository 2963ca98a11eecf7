package zkentrypoint.heap;

import static org.junit.jupiter.api.Assertions.*;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.junit.jupiter.api.Test;

class TransactionLimitTest {
    @Test
    void theEndOfASessionFitsAndNamesAChildOfEachParent() {
        List<String> paths = IntStream.range(0, 3_000)
                .mapToObj(index -> "/" + index % 2 + "/" + index + "x".repeat(1_000))
                .toList();
        assertEquals(
                new CloseSessionTxn(paths.subList(0, 2)),
                TransactionLimit.shortenSessionEnd(new CloseSessionTxn(paths)));
        CloseSessionTxn fitting = new CloseSessionTxn(paths.subList(0, 2_000));
        assertSame(fitting, TransactionLimit.shortenSessionEnd(fitting));
    }

    @Test
    void eachDistinctAuthEntryGrowsByAllIdentities() {
        List<ACL> acl = Stream.of(1, 2, 2)
                .map(perms -> new ACL(perms, new Id("auth", "")))
                .toList();
        List<Id> identities = Collections.nCopies(3, new Id("digest", "x".repeat(10_000)));
        assertEquals(60_000, TransactionLimit.predictBytes(new SetACLRequest("/", acl, -1), identities), 500);
    }
}
