package org.pdtoolkit.cluster.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * A request for one page of events, in time order even if the clock jumped while they were
 * recorded. Its memory is bounded by the page, not by the history.
 *
 * @param since the inclusive start in Unix milliseconds
 * @param until the inclusive end in Unix milliseconds
 * @param after the last event of the previous page, or null for the first page
 */
public record EventQuery(
        long since, long until, EventFilter filter, boolean newestFirst, int limit, Cursor after) {
    /** A page ends early when its stored records reach this size. */
    static final int PAGE_BYTES_MAX = 4 << 20;

    private static final List<HistoryStream> STREAMS =
            List.of(HistoryStream.EVENTS, HistoryStream.REGION_EVENTS);
    private static final Comparator<Cursor> OLDEST_FIRST =
            Comparator.comparingLong(Cursor::timeMillis)
                    .thenComparingInt(Cursor::stream)
                    .thenComparingLong(Cursor::position);

    /** The place of an event in the order of all events. */
    public record Cursor(long timeMillis, int stream, long position) {
        /**
         * Parses the result of {@link #format}.
         *
         * @throws NumberFormatException if the text is not a cursor
         */
        public static Cursor parse(String text) {
            String[] parts = text.split("_", -1);
            if (parts.length != 3) {
                throw new NumberFormatException(text);
            }
            return new Cursor(
                    Long.parseLong(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
        }

        public String format() {
            return timeMillis + "_" + stream + "_" + position;
        }
    }

    /**
     * One page of events.
     *
     * @param next the cursor for the next page, or null if this is the last
     * @param coverage the periods and gaps of the query's whole time range
     * @param recorders the member that recorded each event, or "" for one from the local files
     */
    public record Page(
            List<HistoryEvent> events, List<String> recorders, Cursor next, Coverage coverage) {}

    /** Runs the query on the member's own records. Blocks on the disk. */
    public Page run(History history) {
        return run(history, List.of());
    }

    /**
     * Like {@link #run(History)}, but adds the replicated events that the member's files lack.
     *
     * @param replicated sorted by time
     */
    public Page run(History history, List<ReplicatedEvent> replicated) {
        Collector collector = new Collector(this);
        replicated.forEach(copy -> collector.copies.add(copy.event()));
        List<Coverage.Period> periods = List.of();
        List<Coverage.Gap> gaps = new ArrayList<>();
        for (HistoryStream stream : STREAMS) {
            if (filter.includes(stream)) {
                collector.stream = STREAMS.indexOf(stream);
                Coverage coverage = history.scan(stream, since, until, collector);
                periods = coverage.periods();
                gaps.addAll(coverage.gaps());
            }
        }
        gaps.sort(Comparator.comparingLong(Coverage.Gap::since));
        Map<Cursor, String> copied = collector.visitCopies(replicated);
        List<HistoryEvent> events = new ArrayList<>();
        List<String> recorders = new ArrayList<>();
        collector.kept.forEach((cursor, stored) -> {
            events.add(EventCodec.decode(cursor.timeMillis(), stored.asByteBuffer()));
            recorders.add(copied.getOrDefault(cursor, ""));
        });
        Cursor next = collector.firstOmitted == null ? null : collector.kept.lastKey();
        return new Page(events, recorders, next, new Coverage(periods, gaps));
    }

    /** Keeps the first matching records after the cursor, in their compact stored form. */
    private static final class Collector implements History.Visitor {
        private final EventQuery query;
        private final Comparator<Cursor> order;
        private final NavigableMap<Cursor, Bytes> kept;

        /** The replicated events that the scan has not found in the member's files. */
        private final Set<HistoryEvent> copies = new HashSet<>();

        private long keptBytes;
        private int stream;

        /** The first match that does not fit on the page, or null. */
        private Cursor firstOmitted;

        Collector(EventQuery query) {
            this.query = query;
            order = query.newestFirst ? OLDEST_FIRST.reversed() : OLDEST_FIRST;
            kept = new TreeMap<>(order);
        }

        /** Offers the remaining {@link #copies}, and returns the member that recorded each. */
        Map<Cursor, String> visitCopies(List<ReplicatedEvent> replicated) {
            stream = STREAMS.size();
            Map<Cursor, String> members = new HashMap<>();
            // Positions count within a millisecond, so that they survive the deletion of old
            // events.
            Map<Long, Long> counts = new HashMap<>();
            for (ReplicatedEvent copy : replicated) {
                long time = copy.event().timeMillis();
                long position = counts.merge(time, 1L, Long::sum);
                if (time >= query.since && time <= query.until && copies.contains(copy.event())) {
                    members.put(new Cursor(time, stream, position), copy.member());
                    offer(time, position, EventCodec.encode(copy.event()).asByteBuffer());
                }
            }
            return members;
        }

        @Override
        public void visit(long timeMillis, long position, ByteBuffer payload) {
            if (!copies.isEmpty() && STREAMS.get(stream) == HistoryStream.EVENTS) {
                copies.remove(EventCodec.decode(timeMillis, payload.duplicate(), query.filter));
            }
            offer(timeMillis, position, payload);
        }

        private void offer(long timeMillis, long position, ByteBuffer payload) {
            Cursor cursor = new Cursor(timeMillis, stream, position);
            if ((query.after != null && order.compare(cursor, query.after) <= 0)
                    || (firstOmitted != null && order.compare(cursor, firstOmitted) > 0)
                    || EventCodec.decode(timeMillis, payload.duplicate(), query.filter) == null) {
                return;
            }
            byte[] stored = new byte[payload.remaining()];
            payload.get(stored);
            kept.put(cursor, Bytes.wrap(stored));
            keptBytes += stored.length;
            while (kept.size() > query.limit || keptBytes > PAGE_BYTES_MAX) {
                firstOmitted = kept.lastKey();
                keptBytes -= kept.remove(firstOmitted).size();
            }
        }

        @Override
        public boolean canSkip(long first, long last) {
            Cursor earliest = query.newestFirst ? firstOmitted : query.after;
            Cursor latest = query.newestFirst ? query.after : firstOmitted;
            return (earliest != null && last < earliest.timeMillis())
                    || (latest != null && first > latest.timeMillis());
        }

        @Override
        public boolean prefersNewest() {
            return query.newestFirst;
        }
    }
}
