package org.pdtoolkit.cluster.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * The stored form of a {@link HistoryEvent}. Numbers are varints, and lists, keys and strings start
 * with their length. The parts that queries filter by come first. Later versions may append parts.
 *
 * <pre>
 * kind | count | region ids | store ids | ranges (id, start, end) | text | fields (name, value)
 * </pre>
 */
public final class EventCodec {
    private static final int BUFFER_BYTES = 256;
    private static final List<EventKind> KINDS = List.of(EventKind.values());

    private EventCodec() {}

    static Bytes encode(HistoryEvent event) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(BUFFER_BYTES);
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        try {
            out.writeUInt32NoTag(KINDS.indexOf(event.kind()));
            out.writeUInt64NoTag(event.count());
            writeIds(out, event.regionIds());
            writeIds(out, event.storeIds());
            out.writeUInt32NoTag(event.ranges().size());
            for (HistoryEvent.Range range : event.ranges()) {
                out.writeUInt64NoTag(range.regionId());
                out.writeByteArrayNoTag(range.startKey().toArray());
                out.writeByteArrayNoTag(range.endKey().toArray());
            }
            out.writeStringNoTag(event.text());
            out.writeUInt32NoTag(event.fields().size());
            for (Map.Entry<String, String> field : event.fields().entrySet()) {
                out.writeStringNoTag(field.getKey());
                out.writeStringNoTag(field.getValue());
            }
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static void writeIds(CodedOutputStream out, List<Long> ids) throws IOException {
        out.writeUInt32NoTag(ids.size());
        for (long id : ids) {
            out.writeUInt64NoTag(id);
        }
    }

    /** Decodes a record of an event stream. Returns null if this version cannot read it. */
    public static HistoryEvent decode(long timeMillis, ByteBuffer payload) {
        return decode(timeMillis, payload, EventFilter.ALL);
    }

    /** Like {@link #decode(long, ByteBuffer)}, but also returns null if the filter rejects it. */
    static HistoryEvent decode(long timeMillis, ByteBuffer payload, EventFilter filter) {
        CodedInputStream in = CodedInputStream.newInstance(payload);
        try {
            int kind = in.readUInt32();
            if (kind < 0 || kind >= KINDS.size()) {
                return null;
            }
            long count = in.readUInt64();
            List<Long> regionIds = readIds(in);
            List<Long> storeIds = readIds(in);
            List<HistoryEvent.Range> ranges = new ArrayList<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                ranges.add(new HistoryEvent.Range(in.readUInt64(), readKey(in), readKey(in)));
            }
            if (!filter.matches(KINDS.get(kind), count, regionIds, storeIds, ranges)) {
                return null;
            }
            String text = in.readString();
            Map<String, String> fields = new TreeMap<>();
            for (int left = in.readUInt32(); left > 0; left--) {
                fields.put(in.readString(), in.readString());
            }
            return new HistoryEvent(
                    timeMillis, KINDS.get(kind), text, regionIds, storeIds, ranges, fields, count);
        } catch (IOException invalid) {
            return null;
        }
    }

    private static List<Long> readIds(CodedInputStream in) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            ids.add(in.readUInt64());
        }
        return ids;
    }

    private static Bytes readKey(CodedInputStream in) throws IOException {
        return Bytes.wrap(in.readByteArray());
    }
}
