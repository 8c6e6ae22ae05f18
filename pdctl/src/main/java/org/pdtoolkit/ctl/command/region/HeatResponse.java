package org.pdtoolkit.ctl.command.region;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;

/**
 * A member's response to {@link HistoryApi#HEAT}.
 *
 * @param coverage null if the member has only hot regions
 */
record HeatResponse(List<HeatSample> samples, HistoryApi.Covered coverage) {

    private static final int RANGE_FIELDS = 5;

    /** Parses a body as a stream, because a week in a bundle has a million numbers. */
    static HeatResponse parse(InputStream body) throws IOException {
        try (JsonParser json = new JsonFactory().createParser(body)) {
            check(json.nextToken() != null, "it is empty");
            HistoryApi.Heat heat = ApiJson.read(HistoryApi.Heat.class, json);
            List<Bytes> keys = heat.keys().stream().map(HeatData::key).toList();
            // Keep only the coverage, so that the boxed numbers can be collected.
            return new HeatResponse(
                    heat.samples().stream().map(sample -> resolve(sample, keys)).toList(),
                    new HistoryApi.Heat(
                            heat.member(),
                            heat.now(),
                            List.of(),
                            List.of(),
                            heat.periods(),
                            heat.gaps()));
        } catch (JsonProcessingException e) {
            throw malformed(e.getOriginalMessage(), e);
        } catch (IllegalArgumentException | InvalidJsonException e) {
            throw malformed(e.getMessage(), e);
        }
    }

    private static HeatSample resolve(HistoryApi.Sample sample, List<Bytes> keys) {
        check(
                sample.since() >= 0 && sample.since() <= sample.until(),
                "a sample has an invalid period");
        List<HeatRange> ranges = new ArrayList<>();
        Bytes previous = null;
        for (List<Long> range : sample.ranges()) {
            long[] fields = range.stream().mapToLong(number -> Math.max(0, number)).toArray();
            check(fields.length >= RANGE_FIELDS, "a range has fewer than five fields");
            check(fields[0] < keys.size(), "a range refers to a key that is not listed");
            Bytes key = keys.get((int) fields[0]);
            check(previous == null || previous.compareTo(key) < 0, "ranges are not in key order");
            previous = key;
            ranges.add(new HeatRange(key, fields[1], fields[2], fields[3], fields[4] == 1));
        }
        return new HeatSample(sample.since(), sample.until(), ranges);
    }

    private static void check(boolean valid, String problem) {
        if (!valid) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static CtlException malformed(String problem, Exception cause) {
        return new CtlException(
                ExitCode.FAILED,
                "the load history is malformed: " + problem,
                "check that the address is a PD client URL, or that the bundle is unchanged",
                cause);
    }
}
