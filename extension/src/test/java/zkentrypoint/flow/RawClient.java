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
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.server.ByteBufferInputStream;

/** A session that sends and reads only when it is told to. */
final class RawClient {
    final Socket socket = new Socket();

    final ConnectResponse session = new ConnectResponse();

    RawClient(InetSocketAddress server, int timeoutMs) throws IOException {
        this(server, new ConnectResponse(0, timeoutMs, 0, new byte[16], false));
    }

    RawClient(InetSocketAddress server, ConnectResponse earlier) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(server);
        write(new ConnectRequest(0, 0, earlier.getTimeOut(), earlier.getSessionId(), earlier.getPasswd(), false));
        ByteBufferInputStream.byteBuffer2Record(readPacket(), session);
    }

    void send(int xid, int type, Record body) throws IOException {
        write(new RequestHeader(xid, type), body);
    }

    ReplyHeader read() throws IOException {
        ByteBuffer reply = readPacket();
        return new ReplyHeader(reply.getInt(), reply.getLong(), reply.getInt());
    }

    /** Reads the reply to a getData, and returns the znode's version. */
    int readVersion() throws IOException {
        var value = new GetDataResponse();
        ByteBufferInputStream.byteBuffer2Record(readPacket().position(16), value);
        return value.getStat().getVersion();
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
