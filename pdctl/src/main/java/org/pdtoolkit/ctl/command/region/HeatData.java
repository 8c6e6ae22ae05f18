package org.pdtoolkit.ctl.command.region;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.MemberRead;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.TimeRange;
import org.pdtoolkit.ctl.timeline.Gap;
import org.pdtoolkit.ctl.timeline.Timeline;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * The load samples of all members for a period and a key range.
 *
 * @param samples in time order, cut to {@code keys}
 * @param missing the periods without samples or with incomplete ones, in time order
 * @param notes remarks that concern no particular period
 */
record HeatData(
        TimeRange period,
        KeySpan keys,
        List<HeatSample> samples,
        List<Missing> missing,
        List<String> notes) {
    static final String INCOMPLETE = "some regions had not reported to the PD leader";

    private static final String PATH = "/pd/api/v1/history/heat";
    private static final int RANGE_FIELDS = 5;

    /** The longest time for which the next sample can be outstanding. */
    private static final Duration PENDING_MAX = Duration.ofSeconds(75);

    /** A period for which the map lacks data. */
    record Missing(TimeRange period, String reason) {}

    /** A member's samples, and the rest of its response, or null if it has only hot regions. */
    private record Reply(List<HeatSample> samples, Object coverage) {}

    /**
     * Reads from all members. A member may return more than was requested, as a debug bundle does.
     *
     * @throws CtlException if no member can be read
     */
    static HeatData read(Connection connection, TimeRange period, KeySpan keys) {
        Timeline timeline = Timeline.open(connection);
        List<MemberRead<Reply>> reads = timeline.readMembers(client -> read(client, period, keys));
        if (!reads.isEmpty() && reads.stream().noneMatch(MemberRead::ok)) {
            throw reads.get(0).failure();
        }
        List<HeatSample> samples = new ArrayList<>();
        List<MemberRead<Object>> coverage = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> older = new ArrayList<>();
        for (MemberRead<Reply> read : reads) {
            Object json = read.ok() ? read.value().coverage() : null;
            coverage.add(new MemberRead<>(read.member(), json, read.failure()));
            if (!read.ok()) {
                notes.add(read.member() + " cannot be read: " + read.failure().getMessage());
                continue;
            }
            if (json == null) {
                older.add(read.member());
            }
            read.value().samples().stream()
                    .filter(sample -> !period(sample).within(period).isEmpty())
                    .forEach(sample -> samples.add(sample.slice(keys)));
        }
        samples.sort(Comparator.comparingLong(HeatSample::since));
        List<Gap> gaps = List.of();
        if (older.isEmpty()) {
            gaps = timeline.gaps(period, coverage);
        } else {
            notes.add(String.join(", ", older) + ": " + HotRegionSamples.LIMITS);
        }
        String otherwise = older.isEmpty() ? "no sample was taken" : "no hot region is recorded";
        List<Missing> missing = missing(period, connection.now(), samples, gaps, otherwise);
        return new HeatData(period, keys, samples, missing, notes);
    }

    private static Reply read(PdClient client, TimeRange period, KeySpan keys) {
        String query =
                "?since=%s&until=%s&start_key=%s&end_key=%s"
                        .formatted(
                                period.since().toEpochMilli(),
                                period.until().toEpochMilli(),
                                keys.start().toHex(),
                                keys.end().toHex());
        Object json;
        try {
            json = Json.parse(client.getLocal("get the load history", PATH + query).body());
        } catch (CtlException e) {
            if (!PdClient.isMissingRoute(e)) {
                throw e;
            }
            return new Reply(HotRegionSamples.read(client, period), null);
        }
        return new Reply(
                samples(json),
                Map.of(
                        "now", new Json.Num(Long.toString(JsonNumbers.unsigned(json, "now"))),
                        "periods", Json.list(json, "periods"),
                        "gaps", Json.list(json, "gaps")));
    }

    private static List<HeatSample> samples(Object json) {
        List<HeatSample> samples = new ArrayList<>();
        try {
            List<Bytes> keys =
                    Json.list(json, "keys").stream().map(key -> key(String.valueOf(key))).toList();
            for (Object sample : Json.list(json, "samples")) {
                // Sort the ranges, because the keys of a redacted bundle may have another order.
                Map<Bytes, HeatRange> ranges = new TreeMap<>();
                for (Object item : Json.list(sample, "ranges")) {
                    HeatRange range = range(item, keys);
                    ranges.put(range.start(), range);
                }
                samples.add(
                        new HeatSample(
                                JsonNumbers.unsigned(sample, "since"),
                                JsonNumbers.unsigned(sample, "until"),
                                List.copyOf(ranges.values())));
            }
        } catch (IllegalArgumentException e) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "the load history is malformed: " + e.getMessage(),
                    "check that the address is a PD client URL, or that the bundle is unchanged",
                    e);
        }
        return samples;
    }

    private static HeatRange range(Object item, List<Bytes> keys) {
        if (!(item instanceof List<?> fields) || fields.size() < RANGE_FIELDS) {
            throw new IllegalArgumentException("a range has fewer than five fields");
        }
        long[] numbers = new long[RANGE_FIELDS];
        for (int i = 0; i < RANGE_FIELDS; i++) {
            numbers[i] = Math.max(0, Long.parseLong(String.valueOf(fields.get(i))));
        }
        if (numbers[0] >= keys.size()) {
            throw new IllegalArgumentException("there is no key " + numbers[0]);
        }
        return new HeatRange(
                keys.get((int) numbers[0]), numbers[1], numbers[2], numbers[3], numbers[4] == 1);
    }

    static Bytes key(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    static TimeRange period(HeatSample sample) {
        return TimeRange.ofMillis(sample.since(), sample.until());
    }

    /** Lists the periods that lack data. The gap that overlaps a period most gives its reason. */
    private static List<Missing> missing(
            TimeRange period,
            Instant now,
            List<HeatSample> samples,
            List<Gap> gaps,
            String otherwise) {
        List<Missing> missing = new ArrayList<>();
        List<TimeRange> unsampled = period.minus(samples.stream().map(HeatData::period).toList());
        for (TimeRange part : unsampled) {
            Gap gap =
                    gaps.stream()
                            .filter(other -> !other.period().within(part).isEmpty())
                            .max(Comparator.comparing(g -> g.period().within(part).length()))
                            .orElse(null);
            if (gap != null) {
                missing.add(
                        new Missing(
                                part,
                                gap.beforeHistory() ? "the history begins later" : gap.reason()));
            } else if (part.until().isBefore(period.until())
                    || part.since().isBefore(now.minus(PENDING_MAX))) {
                missing.add(new Missing(part, otherwise));
            }
        }
        List<TimeRange> others = new ArrayList<>(unsampled);
        samples.stream().filter(HeatSample::complete).forEach(sample -> others.add(period(sample)));
        period.minus(others).forEach(part -> missing.add(new Missing(part, INCOMPLETE)));
        missing.sort(Comparator.comparing(each -> each.period().since()));
        return missing;
    }
}
