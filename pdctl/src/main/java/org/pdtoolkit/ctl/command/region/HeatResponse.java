package org.pdtoolkit.ctl.command.region;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;

/**
 * A member's response to {@code GET /pd/api/v1/history/heat}.
 *
 * @param coverage the fields other than keys and samples, or null if the member has only hot
 *     regions
 */
record HeatResponse(List<HeatSample> samples, Object coverage) {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int RANGE_FIELDS = 5;

    /** A sample whose ranges still refer to their keys by index. */
    private record Indexed(long since, long until, List<long[]> ranges) {}

    /** Parses a body as a stream, because a week in a bundle has a million numbers. */
    static HeatResponse parse(InputStream body) throws IOException {
        List<Bytes> keys = new ArrayList<>();
        List<Indexed> samples = new ArrayList<>();
        StringWriter rest = new StringWriter();
        try (JsonParser json = FACTORY.createParser(body)) {
            try (JsonGenerator others = FACTORY.createGenerator(rest)) {
                others.writeStartObject();
                check(json.nextToken() == JsonToken.START_OBJECT, "expected an object");
                while (json.nextToken() == JsonToken.FIELD_NAME) {
                    String name = json.currentName();
                    if (!name.equals("keys") && !name.equals("samples")) {
                        others.copyCurrentStructure(json);
                        continue;
                    }
                    check(json.nextToken() == JsonToken.START_ARRAY, name + " is not a list");
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        if (name.equals("keys")) {
                            keys.add(HeatData.key(json.getText()));
                        } else {
                            samples.add(sample(json));
                        }
                    }
                }
                others.writeEndObject();
            }
            return new HeatResponse(
                    samples.stream().map(sample -> resolve(sample, keys)).toList(),
                    Json.parse(rest.toString()));
        } catch (JsonProcessingException e) {
            throw malformed(e.getOriginalMessage(), e);
        } catch (IllegalArgumentException e) {
            throw malformed(e.getMessage(), e);
        }
    }

    private static Indexed sample(JsonParser json) throws IOException {
        check(json.currentToken() == JsonToken.START_OBJECT, "a sample is not an object");
        long since = 0;
        long until = 0;
        List<long[]> ranges = new ArrayList<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (name.equals("since")) {
                since = json.getLongValue();
            } else if (name.equals("until")) {
                until = json.getLongValue();
            } else if (name.equals("ranges") && json.isExpectedStartArrayToken()) {
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    ranges.add(range(json));
                }
            } else {
                json.skipChildren();
            }
        }
        check(since >= 0 && since <= until, "a sample has an invalid period");
        return new Indexed(since, until, ranges);
    }

    private static long[] range(JsonParser json) throws IOException {
        check(json.isExpectedStartArrayToken(), "a range is not a list");
        long[] numbers = new long[RANGE_FIELDS];
        int count = 0;
        for (; json.nextToken() != JsonToken.END_ARRAY; count++) {
            if (count < RANGE_FIELDS) {
                numbers[count] = Math.max(0, json.getLongValue());
            }
            json.skipChildren();
        }
        check(count >= RANGE_FIELDS, "a range has fewer than five fields");
        return numbers;
    }

    private static HeatSample resolve(Indexed sample, List<Bytes> keys) {
        List<HeatRange> ranges = new ArrayList<>();
        Bytes previous = null;
        for (long[] fields : sample.ranges()) {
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
