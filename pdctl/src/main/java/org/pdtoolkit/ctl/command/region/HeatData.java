package org.pdtoolkit.ctl.command.region;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.MemberRead;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.tidb.TableRanges;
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

    /** The longest time for which the next sample can be outstanding. */
    private static final Duration PENDING_MAX = Duration.ofSeconds(75);

    /** A member's samples. The coverage is null if the member has only hot regions. */
    private record HeatResponse(List<HeatSample> samples, HistoryApi.Covered coverage) {}

    /** A period for which the map lacks data. */
    record Missing(TimeRange period, String reason) {}

    /**
     * Reads from all members, which merge their samples to the columns of the map. A member may
     * return more than was requested, as a debug bundle does.
     *
     * @throws CtlException if no member can be read
     */
    static HeatData read(Connection connection, TimeRange period, KeySpan keys, int columnsMax) {
        Timeline timeline = Timeline.open(connection);
        long since = period.since().toEpochMilli();
        long step = HeatMatrix.step(1, since, period.until().toEpochMilli(), columnsMax);
        HeatData data = read(timeline, connection.now(), period, keys, step);
        if (data.samples.isEmpty() || connection.isOffline()) {
            return data;
        }
        // The columns are shorter if the samples fill only a part of the period.
        long shorter = HeatMatrix.step(1, data.start(), data.end(), columnsMax);
        return shorter < step ? read(timeline, connection.now(), period, keys, shorter) : data;
    }

    /** Returns the start of the map: that of the first sample, which must exist. */
    long start() {
        return Math.max(period.since().toEpochMilli(), samples.get(0).since());
    }

    /** Returns the end of the last sample or missing period. Only the next sample follows it. */
    long end() {
        long last =
                Stream.concat(
                                samples.stream().map(HeatSample::until),
                                missing.stream().map(gap -> gap.period().until().toEpochMilli()))
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
        return Math.min(period.until().toEpochMilli(), last);
    }

    /** Returns the data of a part of the keys. */
    HeatData slice(KeySpan part) {
        List<HeatSample> inside = samples.stream().map(sample -> sample.slice(part)).toList();
        return new HeatData(period, part, inside, missing, notes);
    }

    /** Returns the data without the load of the ranges outside a table, unless that is null. */
    HeatData only(TableRanges table) {
        if (table == null) {
            return this;
        }
        List<HeatSample> kept = new ArrayList<>();
        for (HeatSample sample : samples) {
            List<HeatRange> ranges = new ArrayList<>(sample.ranges());
            for (int i = 0; i < ranges.size(); i++) {
                HeatRange range = ranges.get(i);
                Bytes end = i + 1 < ranges.size() ? ranges.get(i + 1).start() : keys.end();
                if (!table.overlaps(new KeySpan(range.start(), end))) {
                    ranges.set(
                            i,
                            new HeatRange(range.start(), range.regions(), 0, 0, range.complete()));
                }
            }
            kept.add(new HeatSample(sample.since(), sample.until(), ranges));
        }
        return new HeatData(period, keys, kept, missing, notes);
    }

    private static HeatData read(
            Timeline timeline, Instant now, TimeRange period, KeySpan keys, long stepMillis) {
        List<MemberRead<HeatResponse>> reads =
                timeline.readMembers(client -> readMember(client, period, keys, stepMillis));
        if (!reads.isEmpty() && reads.stream().noneMatch(MemberRead::ok)) {
            throw reads.get(0).failure();
        }
        List<HeatSample> samples = new ArrayList<>();
        List<MemberRead<HistoryApi.Covered>> coverage = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> older = new ArrayList<>();
        for (MemberRead<HeatResponse> read : reads) {
            HistoryApi.Covered covered = read.ok() ? read.value().coverage() : null;
            coverage.add(new MemberRead<>(read.member(), covered, read.failure()));
            if (!read.ok()) {
                notes.add(read.member() + " cannot be read: " + read.failure().getMessage());
                continue;
            }
            if (covered == null) {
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
        List<Missing> missing = missing(period, now, samples, gaps, otherwise);
        return new HeatData(period, keys, samples, missing, notes);
    }

    private static HeatResponse readMember(
            PdClient client, TimeRange period, KeySpan keys, long stepMillis) {
        String query =
                "since=%s&until=%s&start_key=%s&end_key=%s&step=%s"
                        .formatted(
                                period.since().toEpochMilli(),
                                period.until().toEpochMilli(),
                                keys.start().toHex(),
                                keys.end().toHex(),
                                stepMillis);
        HeatResponse[] response = new HeatResponse[1];
        try {
            client.read(
                    new Request("get the load history", HistoryApi.HEAT.query(query)).local(),
                    body -> response[0] = parse(body));
        } catch (CtlException e) {
            if (!e.isMissingRoute()) {
                throw e;
            }
            return new HeatResponse(HotRegionSamples.read(client, period), null);
        }
        return response[0];
    }

    /** Parses a body as a stream, because a week in a bundle has a million numbers. */
    private static HeatResponse parse(InputStream body) throws IOException {
        try (JsonParser json = new JsonFactory().createParser(body)) {
            json.nextToken();
            HistoryApi.Heat heat = ApiJson.read(HistoryApi.Heat.class, json);
            return new HeatResponse(heat.resolved(), heat.coverage());
        } catch (JsonProcessingException | IllegalArgumentException | InvalidJsonException e) {
            throw CtlException.failed(
                    "the load history is malformed: "
                            + e.getMessage().lines().findFirst().orElse(""),
                    "check that the address is a PD client URL, or that the bundle is unchanged",
                    e);
        }
    }

    static Bytes key(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    static TimeRange period(HeatSample sample) {
        return TimeRange.ofMillis(sample.since(), sample.until());
    }

    /** Lists the periods that lack data, each with its reason. */
    private static List<Missing> missing(
            TimeRange period,
            Instant now,
            List<HeatSample> samples,
            List<Gap> gaps,
            String otherwise) {
        List<Missing> missing = new ArrayList<>();
        List<TimeRange> unsampled = period.minus(samples.stream().map(HeatData::period).toList());
        for (TimeRange part : unsampled) {
            List<Gap> within =
                    gaps.stream().filter(gap -> !gap.period().within(part).isEmpty()).toList();
            if (!within.isEmpty()) {
                missing.addAll(divide(part, within));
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

    /** Divides a period among its gaps, which are in time order, wherever the reason changes. */
    private static List<Missing> divide(TimeRange period, List<Gap> gaps) {
        List<Missing> parts = new ArrayList<>();
        Instant since = period.since();
        String reason = reason(gaps.get(0));
        for (Gap gap : gaps) {
            if (gap.period().since().isAfter(since) && !reason(gap).equals(reason)) {
                parts.add(new Missing(new TimeRange(since, gap.period().since()), reason));
                since = gap.period().since();
                reason = reason(gap);
            }
        }
        parts.add(new Missing(new TimeRange(since, period.until()), reason));
        return parts;
    }

    private static String reason(Gap gap) {
        return gap.beforeHistory() ? "the history begins later" : gap.reason();
    }
}
