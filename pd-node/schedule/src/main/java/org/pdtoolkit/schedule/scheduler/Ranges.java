package org.pdtoolkit.schedule.scheduler;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;

/** Converts schedulers' key ranges to and from configuration values and arguments. */
final class Ranges {
    static final List<KeySpan> ALL = List.of(KeySpan.ALL);

    /**
     * The maximum number of ranges, limited because a scheduler scans all its ranges for each
     * region that it picks.
     */
    static final int RANGES_MAX = 1_024;

    private static final String START = "start-key";
    private static final String END = "end-key";

    private Ranges() {}

    /** Converts ranges to configuration values, with the fields in PD's order. */
    static List<Map<String, String>> plain(List<KeySpan> spans) {
        List<Map<String, String>> plain = new ArrayList<>();
        for (KeySpan span : spans) {
            Map<String, String> range = new LinkedHashMap<>();
            range.put(END, span.end().toHex());
            range.put(START, span.start().toHex());
            plain.add(range);
        }
        return plain;
    }

    /** Parses the result of {@link #plain}. Null means the whole key space. */
    static List<KeySpan> of(Object plain) {
        if (plain == null) {
            return ALL;
        }
        if (!(plain instanceof List<?> list)) {
            throw SchedulerRequestException.invalid(
                    "invalid ranges: expected a list, got " + plain);
        }
        List<KeySpan> spans = new ArrayList<>();
        for (Object range : list) {
            if (!(range instanceof Map<?, ?> keys)) {
                throw SchedulerRequestException.invalid(
                        "invalid range: expected an object with start-key and end-key, got "
                                + range);
            }
            spans.add(new KeySpan(ofHex(keys.get(START)), ofHex(keys.get(END))));
        }
        return List.copyOf(spans);
    }

    static Bytes ofHex(Object text) {
        try {
            return text == null ? Bytes.EMPTY : Bytes.wrap(HexFormat.of().parseHex((String) text));
        } catch (ClassCastException | IllegalArgumentException e) {
            throw SchedulerRequestException.invalid(
                    "invalid key: expected a hex string, got " + text);
        }
    }

    /**
     * Parses alternating start and end keys, which are URL-escaped. An empty list means the whole
     * key space. A start key without an end key is ignored, as in PD.
     */
    static List<KeySpan> ofArguments(List<String> arguments) {
        return ofArguments(arguments, RANGES_MAX);
    }

    static List<KeySpan> ofArguments(List<String> arguments, int rangesMax) {
        List<KeySpan> spans = new ArrayList<>();
        for (int i = 0; i + 1 < arguments.size(); i += 2) {
            spans.add(new KeySpan(unescape(arguments.get(i)), unescape(arguments.get(i + 1))));
        }
        return spans.isEmpty() ? ALL : checked(spans, rangesMax);
    }

    /**
     * Validates the key ranges of a client request. Persisted ranges are loaded without this check;
     * a persisted range whose start is after its end simply matches no region.
     */
    static List<KeySpan> checked(List<KeySpan> spans) {
        return checked(spans, RANGES_MAX);
    }

    private static List<KeySpan> checked(List<KeySpan> spans, int rangesMax) {
        if (spans.size() > rangesMax) {
            throw SchedulerRequestException.invalid(
                    "got " + spans.size() + " key ranges, expected at most " + rangesMax);
        }
        for (KeySpan span : spans) {
            if (!span.contains(span.start())) {
                throw SchedulerRequestException.invalid(
                        "invalid key range: start key %s is not below end key %s (both in hex)"
                                .formatted(span.start().toHex(), span.end().toHex()));
            }
        }
        return List.copyOf(spans);
    }

    static Bytes unescape(String text) {
        byte[] escaped = text.getBytes(StandardCharsets.UTF_8);
        byte[] key = new byte[escaped.length];
        int size = 0;
        for (int i = 0; i < escaped.length; i++) {
            if (escaped[i] != '%') {
                key[size++] = escaped[i] == '+' ? (byte) ' ' : escaped[i];
                continue;
            }
            int high = i + 2 < escaped.length ? Character.digit(escaped[i + 1], 16) : -1;
            int low = i + 2 < escaped.length ? Character.digit(escaped[i + 2], 16) : -1;
            if (high < 0 || low < 0) {
                throw SchedulerRequestException.invalid(
                        "invalid URL escape in key: % must be followed by two hex digits: " + text);
            }
            key[size++] = (byte) (high << 4 | low);
            i += 2;
        }
        return Bytes.copyOf(key, 0, size);
    }
}
