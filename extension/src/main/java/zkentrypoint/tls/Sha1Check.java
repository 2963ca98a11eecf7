package zkentrypoint.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.Security;
import javax.net.ssl.SSLSession;

/**
 * Finds out whether a client has signed a TLS 1.2 handshake with RSA and SHA-1. Current JDKs refuse that, whereas
 * BoringSSL accepts it, and Netty can neither turn it off nor report it. In TLS 1.2, the signature is not encrypted.
 */
final class Sha1Check {
    static final boolean IS_NEEDED =
            String.valueOf(Security.getProperty("jdk.tls.disabledAlgorithms")).contains("sha1");

    // These numbers are from RFC 5246.
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int HANDSHAKE_RECORD = 22;
    private static final int CHANGE_CIPHER_SPEC_RECORD = 20;
    private static final int MESSAGE_HEADER_BYTES = 4;
    private static final int CERTIFICATE_VERIFY = 15;
    private static final int SHA1 = 2;
    /** The JDK accepts no handshake message of more than 32 KiB. */
    private static final int MAX_RECORDED_BYTES = 64 * 1024;

    private final ByteBuf records = Unpooled.buffer(0);

    /** Copies bytes that the client has sent during the handshake. */
    void record(ByteBuf bytes) {
        int length = Math.min(bytes.readableBytes(), MAX_RECORDED_BYTES - records.writerIndex());
        records.writeBytes(bytes, bytes.readerIndex(), length);
    }

    /** Judges a completed handshake. One that was too long to be recorded does not pass. */
    boolean passes(SSLSession session) {
        if (!session.getProtocol().equals("TLSv1.2")) return true;
        ByteBuf messages = readPlaintextMessages();
        if (messages == null) return false;
        while (messages.readableBytes() >= MESSAGE_HEADER_BYTES) {
            int type = messages.readUnsignedByte();
            int length = messages.readUnsignedMedium();
            if (!messages.isReadable(length)) return false;
            if (type == CERTIFICATE_VERIFY) return length > 0 && messages.readUnsignedByte() != SHA1;
            messages.skipBytes(length);
        }
        return true;
    }

    /** Joins the handshake records up to the point where encryption begins. Returns null if that point is missing. */
    private ByteBuf readPlaintextMessages() {
        ByteBuf messages = Unpooled.buffer();
        while (records.readableBytes() >= RECORD_HEADER_BYTES) {
            int type = records.readUnsignedByte();
            if (type == CHANGE_CIPHER_SPEC_RECORD) return messages;
            int length = records.skipBytes(2).readUnsignedShort();
            if (!records.isReadable(length)) return null;
            ByteBuf fragment = records.readSlice(length);
            if (type == HANDSHAKE_RECORD) messages.writeBytes(fragment);
        }
        return null;
    }
}
