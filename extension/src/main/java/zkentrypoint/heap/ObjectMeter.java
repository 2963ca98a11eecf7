package zkentrypoint.heap;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;

/** Adds up the objects of whatever is serialized into it. Their headers dominate in a long list of ACL entries or paths. */
public final class ObjectMeter extends BinaryOutputArchive {
    private static final int OBJECT_BYTES = 40;

    public long bytes = 8 * OBJECT_BYTES;

    public ObjectMeter() {
        super(new DataOutputStream(OutputStream.nullOutputStream()));
    }

    @Override
    public void writeRecord(Record record, String tag) throws IOException {
        bytes += OBJECT_BYTES;
        super.writeRecord(record, tag);
    }

    @Override
    public void writeString(String text, String tag) {
        bytes += OBJECT_BYTES + (text == null ? 0 : text.length());
    }

    @Override
    public void writeBuffer(byte[] data, String tag) {
        bytes += OBJECT_BYTES + (data == null ? 0 : ArraySize.of(data.length));
    }
}
