package zkentrypoint.flow;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** A session that sends and reads only when it is told to. */
final class RawClient {
    final Socket socket = new Socket();

    RawClient(InetSocketAddress server, int timeoutMs) throws IOException {
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(server);
        write(new ConnectRequest(0, 0, timeoutMs, 0, new byte[16], false));
        readPacket();
    }

    void send(int xid, int type, Record body) throws IOException {
        write(new RequestHeader(xid, type), body);
    }

    ReplyHeader read() throws IOException {
        ByteBuffer reply = readPacket();
        return new ReplyHeader(reply.getInt(), reply.getLong(), reply.getInt());
    }

    private void write(Record... records) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (Record record : records) {
            if (record != null) record.serialize(BinaryOutputArchive.getArchive(bytes), "");
        }
        BinaryOutputArchive.getArchive(socket.getOutputStream()).writeBuffer(bytes.toByteArray(), "");
    }

    private ByteBuffer readPacket() throws IOException {
        var input = new DataInputStream(socket.getInputStream());
        byte[] packet = new byte[input.readInt()];
        input.readFully(packet);
        return ByteBuffer.wrap(packet);
    }
}
