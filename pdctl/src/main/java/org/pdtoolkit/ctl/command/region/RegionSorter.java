package org.pdtoolkit.ctl.command.region;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.schedule.region.Region;

/**
 * Orders any number of regions in bounded memory. Sorted runs that do not fit go to a temporary
 * file.
 */
final class RegionSorter implements Closeable {
    static final int MEMORY_BYTES = 32 << 20;
    private static final int ENTRY_BYTES = 160;

    private record Entry(long value, long id, Bytes start, String json) {}

    private record Run(Spool.Data data, int size) {}

    private record Head(Entry entry, Iterator<Entry> rest) {}

    private final RegionOrder order;
    private final Comparator<Entry> comparator;
    private final long limit;
    private final int memoryBytes;
    private final List<Entry> buffer = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private long bufferBytes;
    private long added;
    private Spool spool;

    /** The last entry within the limit, once there are that many. */
    private Entry last;

    /**
     * @param order {@code null} for key order. Among equal values, the lower id comes first
     */
    RegionSorter(RegionOrder order, long limit, int memoryBytes) {
        this.order = order;
        this.limit = limit;
        this.memoryBytes = memoryBytes;
        comparator =
                order == null
                        ? Comparator.comparing(Entry::start)
                        : (one, other) ->
                                one.value() == other.value()
                                        ? Long.compareUnsigned(one.id(), other.id())
                                        : Long.compareUnsigned(other.value(), one.value());
    }

    /**
     * Counts a region, and returns whether it may be among the first and so must be {@link #add}ed.
     */
    boolean offer(Region region) {
        added++;
        return last == null || comparator.compare(entry(region, ""), last) < 0;
    }

    private Entry entry(Region region, String json) {
        return new Entry(
                order == null ? 0 : order.measure.of(region), region.id(), region.startKey(), json);
    }

    void add(RegionLists.Listed listed) {
        buffer.add(entry(listed.region(), listed.json()));
        bufferBytes += ENTRY_BYTES + listed.json().length();
        if (bufferBytes > memoryBytes || buffer.size() / 2 > limit) {
            sortBuffer();
            if (bufferBytes > memoryBytes / 2) {
                spill();
            }
        }
    }

    private void sortBuffer() {
        buffer.sort(comparator);
        if (buffer.size() >= limit) {
            buffer.subList((int) limit, buffer.size()).clear();
            last = buffer.getLast();
            bufferBytes =
                    buffer.stream().mapToLong(entry -> ENTRY_BYTES + entry.json().length()).sum();
        }
    }

    private void spill() {
        try {
            spool = spool == null ? Spool.inTemporaryDirectory() : spool;
            Spool.Output output = spool.create();
            DataOutputStream data = new DataOutputStream(output);
            for (Entry entry : buffer) {
                data.writeLong(entry.value());
                data.writeLong(entry.id());
                for (byte[] part :
                        List.of(
                                entry.start().toArray(),
                                entry.json().getBytes(StandardCharsets.UTF_8))) {
                    data.writeInt(part.length);
                    data.write(part);
                }
            }
            runs.add(new Run(output.finish(), buffer.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        buffer.clear();
        bufferBytes = 0;
    }

    /** Counts regions that the server has found to be beyond the limit. */
    void skip(long count) {
        added += count;
    }

    /** Returns the number of regions that were offered or skipped. */
    long offered() {
        return added;
    }

    /** Returns the JSON of the first regions, up to the limit. Call this once. */
    Iterator<String> finish() {
        sortBuffer();
        PriorityQueue<Head> heads =
                new PriorityQueue<>(Comparator.comparing(Head::entry, comparator));
        advance(heads, buffer.iterator());
        for (Run run : runs) {
            DataInputStream data = new DataInputStream(run.data().open());
            advance(heads, Stream.generate(() -> read(data)).limit(run.size()).iterator());
        }
        return Stream.generate(
                        () -> {
                            Head head = heads.remove();
                            advance(heads, head.rest());
                            return head.entry().json();
                        })
                .limit(Math.min(added, limit))
                .iterator();
    }

    private static void advance(PriorityQueue<Head> heads, Iterator<Entry> run) {
        if (run.hasNext()) {
            heads.add(new Head(run.next(), run));
        }
    }

    private static Entry read(DataInputStream data) {
        try {
            return new Entry(
                    data.readLong(),
                    data.readLong(),
                    Bytes.wrap(data.readNBytes(data.readInt())),
                    new String(data.readNBytes(data.readInt()), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (spool != null) {
            spool.close();
        }
    }
}
