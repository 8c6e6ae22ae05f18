package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * The stored form of hot peers. A record of the history holds several peers of one sample, each as:
 *
 * <pre>
 * region | peer | store | leader | learner | type | degree | 4 rates | start key | end key
 * </pre>
 */
final class HotRegionCodec {
    private static final int RECORD_BYTES = 16 << 10;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private HotRegionCodec() {}

    /** Encodes a sample as records of about 16 KiB. */
    static void encode(List<HotRegionEntry> sample, Consumer<Bytes> records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (HotRegionEntry entry : sample) {
                write(out, entry);
                out.flush();
                if (bytes.size() >= RECORD_BYTES) {
                    records.accept(Bytes.wrap(bytes.toByteArray()));
                    bytes.reset();
                }
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (bytes.size() > 0) {
            records.accept(Bytes.wrap(bytes.toByteArray()));
        }
    }

    private static void write(CodedOutputStream out, HotRegionEntry entry) throws IOException {
        out.writeUInt64NoTag(entry.regionId());
        out.writeUInt64NoTag(entry.peerId());
        out.writeUInt64NoTag(entry.storeId());
        out.writeBoolNoTag(entry.leader());
        out.writeBoolNoTag(entry.learner());
        out.writeStringNoTag(entry.type());
        out.writeSInt64NoTag(entry.hotDegree());
        out.writeDoubleNoTag(entry.rates().bytes());
        out.writeDoubleNoTag(entry.rates().keys());
        out.writeDoubleNoTag(entry.rates().queries());
        out.writeDoubleNoTag(entry.rates().cpu());
        out.writeByteArrayNoTag(HEX.parseHex(entry.startKey()));
        out.writeByteArrayNoTag(HEX.parseHex(entry.endKey()));
    }

    static void decode(long timeMillis, ByteBuffer record, Consumer<HotRegionEntry> entries) {
        CodedInputStream in = CodedInputStream.newInstance(record);
        try {
            while (!in.isAtEnd()) {
                entries.accept(
                        new HotRegionEntry(
                                timeMillis,
                                in.readUInt64(),
                                in.readUInt64(),
                                in.readUInt64(),
                                in.readBool(),
                                in.readBool(),
                                in.readString(),
                                in.readSInt64(),
                                new Loads(
                                        in.readDouble(),
                                        in.readDouble(),
                                        in.readDouble(),
                                        in.readDouble()),
                                HEX.formatHex(in.readByteArray()),
                                HEX.formatHex(in.readByteArray())));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("invalid record in the hot region history", e);
        }
    }
}
