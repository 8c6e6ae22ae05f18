package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.heat.Overlay;

/** The events and the load that each member of pd-node has recorded. */
public final class HistoryApi {
    public static final Route<EventPage> EVENTS =
            Route.of("GET", V1 + "history/events").returning(EventPage.class);
    public static final Route<Heat> HEAT =
            Route.of("GET", V1 + "history/heat").returning(Heat.class);
    public static final Route<HotHistory> HOT_REGIONS =
            Route.of("GET", V1 + "hotspot/regions/history")
                    .returning(HotHistory.class)
                    .taking(HotQuery.class);

    private HistoryApi() {}

    /**
     * The times for which a member's history is complete: inside a period and outside every gap.
     * All times of this API are inclusive Unix milliseconds.
     */
    public interface Covered {
        /** Returns the time by the member's clock. */
        long now();

        List<Period> periods();

        List<Gap> gaps();
    }

    /** A period in which the member recorded as the PD leader. */
    public record Period(long since, long until) {}

    /**
     * A period in which records were lost.
     *
     * @param records their number, or 0 if it is unknown
     */
    public record Gap(long since, long until, String stream, String cause, long records) {}

    /**
     * A page of a member's events.
     *
     * @param next the parameter {@code after} of the next page; empty on the last page
     */
    public record EventPage(
            String member,
            long now,
            List<Event> events,
            String next,
            List<Period> periods,
            List<Gap> gaps)
            implements Covered {}

    /**
     * A recorded event.
     *
     * @param member the member that recorded it; in release 0.7.0, always the one that responds
     * @param count 0 for a single event; for a summary, the number of events that it replaces
     * @param fields depend on the kind; see {@link EventDetails}
     */
    public record Event(
            long time,
            @Added String member,
            String kind,
            String text,
            long count,
            @Unsigned List<Long> regionIds,
            @Unsigned List<Long> storeIds,
            List<EventRange> ranges,
            Map<String, String> fields) {}

    /** The keys of a region, in upper-case hex. */
    public record EventRange(@Unsigned long regionId, String startKey, String endKey) {}

    /** The fields of an event that pdctl interprets. Each kind of event has only some of them. */
    public record EventDetails(
            @Omitted String status,
            @Omitted String kinds,
            @Omitted String reason,
            @Omitted String durationMs,
            @Omitted String change,
            @Omitted String datacentre) {}

    /**
     * The load by key range that a member has sampled.
     *
     * @param keys the start keys of all ranges, ascending and in hex
     */
    public record Heat(
            String member,
            long now,
            List<String> keys,
            List<Sample> samples,
            List<Period> periods,
            List<Gap> gaps)
            implements Covered {
        private static final HexFormat HEX = HexFormat.of().withUpperCase();

        /** Returns the response for samples. */
        public static Heat of(
                String member,
                long now,
                List<HeatSample> samples,
                List<Period> periods,
                List<Gap> gaps) {
            Map<Bytes, Long> indexes = new LinkedHashMap<>();
            Overlay.keys(samples).forEach(key -> indexes.put(key, (long) indexes.size()));
            return new Heat(
                    member,
                    now,
                    indexes.keySet().stream().map(key -> HEX.formatHex(key.toArray())).toList(),
                    samples.stream().map(sample -> Sample.of(sample, indexes)).toList(),
                    periods,
                    gaps);
        }

        /**
         * Returns the samples with their keys.
         *
         * @throws IllegalArgumentException if a key or a sample is invalid
         */
        public List<HeatSample> resolved() {
            List<Bytes> starts = keys.stream().map(HEX::parseHex).map(Bytes::wrap).toList();
            return samples.stream().map(sample -> sample.resolved(starts)).toList();
        }

        /** Returns the response without its samples, which may be large. */
        public Covered coverage() {
            return new Heat(member, now, List.of(), List.of(), periods, gaps);
        }
    }

    /**
     * The load in one period.
     *
     * @param ranges each has the index of its start key, the number of regions, the write rate, the
     *     read rate, and 1 if it is complete
     */
    public record Sample(long since, long until, List<List<Long>> ranges) {
        private static final int RANGE_FIELDS = 5;

        private static Sample of(HeatSample sample, Map<Bytes, Long> indexes) {
            List<List<Long>> ranges = new ArrayList<>();
            for (HeatRange range : sample.ranges()) {
                ranges.add(
                        List.of(
                                indexes.get(range.start()),
                                range.regions(),
                                range.write(),
                                range.read(),
                                range.complete() ? 1L : 0L));
            }
            return new Sample(sample.since(), sample.until(), ranges);
        }

        private HeatSample resolved(List<Bytes> keys) {
            check(since >= 0 && since <= until, "a sample has an invalid period");
            List<HeatRange> resolved = new ArrayList<>();
            for (List<Long> range : ranges) {
                check(
                        range != null && range.size() >= RANGE_FIELDS,
                        "a range has fewer than five fields");
                long[] fields = range.stream().mapToLong(number -> Math.max(0, number)).toArray();
                check(fields[0] < keys.size(), "a range refers to a key that is not listed");
                Bytes key = keys.get((int) fields[0]);
                check(
                        resolved.isEmpty() || resolved.getLast().start().compareTo(key) < 0,
                        "ranges are not in key order");
                resolved.add(new HeatRange(key, fields[1], fields[2], fields[3], fields[4] == 1));
            }
            return new HeatSample(since, until, resolved);
        }

        private static void check(boolean valid, String problem) {
            if (!valid) {
                throw new IllegalArgumentException(problem);
            }
        }
    }

    /**
     * The filters of the hot region history. An empty list matches every row, except that of the
     * leaders or the learners, which matches none.
     *
     * @param withCoverage whether pd-node adds the fields of {@link Covered}
     */
    public record HotQuery(
            long endTime,
            @Omitted List<String> hotRegionType,
            List<Boolean> isLeaders,
            List<Boolean> isLearners,
            @Omitted @Unsigned List<Long> peerIds,
            @Omitted @Unsigned List<Long> regionIds,
            long startTime,
            @Omitted @Unsigned List<Long> storeIds,
            @Omitted boolean withCoverage) {
        public static final List<Boolean> BOTH = List.of(true, false);

        /** Returns the query for all rows of a period. */
        public static HotQuery all(long since, long until, boolean withCoverage) {
            return new HotQuery(
                    until,
                    List.of(),
                    BOTH,
                    BOTH,
                    List.of(),
                    List.of(),
                    since,
                    List.of(),
                    withCoverage);
        }

        public boolean matches(HotRow row) {
            return row.updateTime >= startTime
                    && row.updateTime <= endTime
                    && allows(hotRegionType, row.hotRegionType)
                    && allows(regionIds, row.regionId)
                    && allows(storeIds, row.storeId)
                    && allows(peerIds, row.peerId)
                    && isLeaders.contains(row.isLeader)
                    && isLearners.contains(row.isLearner);
        }

        private static <T> boolean allows(List<T> wanted, T value) {
            return wanted.isEmpty() || wanted.contains(value);
        }
    }

    /** The hot region history. As in PD, the list is written as null if it is empty. */
    public record HotHistory(
            @Omitted long now,
            @Nullable List<Period> periods,
            @Nullable List<Gap> gaps,
            List<HotRow> historyHotRegion)
            implements Covered {
        public static HotHistory of(List<HotRow> rows) {
            return new HotHistory(0, null, null, rows.isEmpty() ? null : rows);
        }

        public boolean hasCoverage() {
            return periods != null && gaps != null;
        }
    }

    /** A hot peer in one sample, with its rates per second and its region's keys in hex. */
    public record HotRow(
            long updateTime,
            @Unsigned long regionId,
            @Unsigned long peerId,
            @Unsigned long storeId,
            boolean isLeader,
            boolean isLearner,
            String hotRegionType,
            long hotDegree,
            double flowBytes,
            @Nullable Double flowCpu,
            double keyRate,
            double queryRate,
            String startKey,
            String endKey,
            @Nullable Object encryptionMeta) {}

    /** The setting in a response of {@link ConfigApi#SCHEDULE} that spaces the samples. */
    public record HotSettings(@Named("hot-regions-write-interval") String writeInterval) {}
}
