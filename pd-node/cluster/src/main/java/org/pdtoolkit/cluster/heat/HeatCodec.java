package org.pdtoolkit.cluster.heat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;

/**
 * The stored form of a {@link HeatSample}, whose end is the time of the record. Numbers are
 * varints. A key omits the prefix that it shares with the previous key. Later versions may append
 * parts.
 *
 * <pre>
 * milliseconds | count | ranges (shared bytes, rest of the key, regions, write, read, complete)
 * </pre>
 */
final class HeatCodec {
    private HeatCodec() {}

    static Bytes encode(HeatSample sample) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeUInt64NoTag(sample.until() - sample.since());
            out.writeUInt32NoTag(sample.ranges().size());
            byte[] previous = new byte[0];
            for (HeatRange range : sample.ranges()) {
                byte[] key = range.start().toArray();
                int shared = Math.max(0, Arrays.mismatch(previous, key));
                out.writeUInt32NoTag(shared);
                out.writeByteArrayNoTag(Arrays.copyOfRange(key, shared, key.length));
                out.writeUInt64NoTag(range.regions());
                out.writeUInt64NoTag(range.write());
                out.writeUInt64NoTag(range.read());
                out.writeBoolNoTag(range.complete());
                previous = key;
            }
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    /** Returns the start of a record's sample without decoding its ranges. */
    static long since(long until, ByteBuffer payload) {
        try {
            return until - CodedInputStream.newInstance(payload).readUInt64();
        } catch (IOException invalid) {
            return until;
        }
    }

    /** Decodes a record. Returns null if this version cannot read it. */
    static HeatSample decode(long until, ByteBuffer payload) {
        CodedInputStream in = CodedInputStream.newInstance(payload);
        try {
            long since = until - in.readUInt64();
            List<HeatRange> ranges = new ArrayList<>();
            byte[] key = new byte[0];
            for (int left = in.readUInt32(); left > 0; left--) {
                int shared = in.readUInt32();
                if (shared < 0 || shared > key.length) {
                    return null;
                }
                byte[] rest = in.readByteArray();
                key = Arrays.copyOf(key, shared + rest.length);
                System.arraycopy(rest, 0, key, shared, rest.length);
                ranges.add(
                        new HeatRange(
                                Bytes.wrap(key),
                                in.readUInt64(),
                                in.readUInt64(),
                                in.readUInt64(),
                                in.readBool()));
            }
            return ranges.isEmpty() ? null : new HeatSample(since, until, ranges);
        } catch (IOException invalid) {
            return null;
        }
    }
}
