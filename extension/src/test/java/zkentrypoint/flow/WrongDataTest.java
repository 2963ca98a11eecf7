package zkentrypoint.flow;

import static org.junit.jupiter.api.Assertions.*;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.DumbWatcher;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WrongDataTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.2, ip, true, true",
        "127.0.0.6, ip, true, true",
        "10.0.0.1, ip, false, true",
        "127.0.0.1, ip, false, true",
        "10.0.0.2, super, false, false"
    })
    void onlyTheSuperuserIsServed(String client, String scheme, boolean refusesSession, boolean refusesRead) {
        DumbWatcher connection = new DumbWatcher();
        connection.addAuthInfo(new Id(scheme, ""));
        for (boolean isMarked : List.of(true, false)) {
            WrongData.setRefusesClients(isMarked);
            assertEquals(
                    isMarked && refusesSession,
                    WrongData.refusesSession(
                            InetAddress.ofLiteral(client), InetAddress.ofLiteral("10.0.0.1"), connection));
            assertEquals(
                    isMarked && refusesRead,
                    WrongData.refuses(ByteBuffer.allocate(8).putInt(4, OpCode.getData), connection));
            assertFalse(WrongData.refuses(ByteBuffer.allocate(8).putInt(4, OpCode.auth), connection));
        }
    }
}
