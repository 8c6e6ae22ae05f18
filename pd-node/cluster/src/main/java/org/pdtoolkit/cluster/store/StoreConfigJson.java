package org.pdtoolkit.cluster.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.schedule.cluster.StoreConfig;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.units.ByteSize;

/**
 * Parses TiKV's JSON configuration into the fields that PD keeps in the {@code store} section of
 * its own configuration. The same parser reads a store's response and the stored section.
 */
public final class StoreConfigJson {
    /** Name of the section in the config record. */
    public static final String SECTION = "store";

    private static final String COPROCESSOR = "coprocessor";
    private static final String MAX_SIZE = "region-max-size";
    private static final String SPLIT_SIZE = "region-split-size";
    private static final String MAX_KEYS = "region-max-keys";
    private static final String SPLIT_KEYS = "region-split-keys";
    private static final String BUCKETS = "enable-region-bucket";
    private static final String BUCKET_SIZE = "region-bucket-size";
    private static final String STORAGE = "storage";
    private static final String ENGINE = "engine";

    /**
     * Upper bound for sizes (1 PiB) and key counts. Far above any region, and safe from overflow.
     */
    private static final long AMOUNT_MAX = 1L << 50;

    private static final int STRING_LENGTH_MAX = 32;

    private StoreConfigJson() {}

    /**
     * Converts TiKV's response to {@code GET /config} into the {@code store} section of PD's
     * configuration. As in PD, a missing or null field becomes an empty string, 0 or false, which
     * stands for the default.
     *
     * @throws IllegalArgumentException if a field has the wrong type
     */
    static Map<String, Object> section(Object json) {
        if (!(json instanceof Map<?, ?> config)
                || !(config.get(COPROCESSOR) instanceof Map<?, ?> given)) {
            throw new IllegalArgumentException("expected a JSON object with a coprocessor section");
        }
        Map<String, Object> coprocessor = new LinkedHashMap<>();
        coprocessor.put(MAX_SIZE, string(given, MAX_SIZE));
        coprocessor.put(SPLIT_SIZE, string(given, SPLIT_SIZE));
        coprocessor.put(MAX_KEYS, count(given, MAX_KEYS));
        coprocessor.put(SPLIT_KEYS, count(given, SPLIT_KEYS));
        coprocessor.put(BUCKETS, flag(given, BUCKETS));
        coprocessor.put(BUCKET_SIZE, string(given, BUCKET_SIZE));
        Map<?, ?> storage = config.get(STORAGE) instanceof Map<?, ?> fields ? fields : Map.of();
        Map<String, Object> section = new LinkedHashMap<>();
        section.put(COPROCESSOR, coprocessor);
        section.put(STORAGE, Map.of(ENGINE, string(storage, ENGINE)));
        return section;
    }

    /**
     * Parses a store's response or the stored section.
     *
     * @throws IllegalArgumentException if a field has the wrong type or is out of range
     */
    public static StoreConfig parse(Object json) {
        Map<String, Object> section = section(json);
        Map<?, ?> fields = (Map<?, ?>) section.get(COPROCESSOR);
        RegionSizes defaults = StoreConfig.DEFAULT.sizes();
        return new StoreConfig(
                new RegionSizes(
                        mib(fields, MAX_SIZE, defaults.maxMib()),
                        mib(fields, SPLIT_SIZE, defaults.splitMib()),
                        keys(fields, MAX_KEYS, defaults.maxKeys()),
                        keys(fields, SPLIT_KEYS, defaults.splitKeys())),
                flag(fields, BUCKETS),
                section.get(STORAGE).equals(Map.of(ENGINE, "raft-kv2")));
    }

    /** Returns a size in MiB. A size below 1 MiB is rounded up, as region sizes are. */
    private static long mib(Map<?, ?> fields, String name, long byDefault) {
        String size = string(fields, name);
        if (size.isEmpty()) {
            return byDefault;
        }
        try {
            long bytes = ByteSize.parse(size);
            if (bytes < 1 || bytes > AMOUNT_MAX) {
                throw invalid(name, "expected a size from 1B to 1PiB, got " + size);
            }
            return RegionFlow.mib(bytes);
        } catch (NumberFormatException e) {
            throw invalid(name, e.getMessage());
        }
    }

    private static long keys(Map<?, ?> fields, String name, long byDefault) {
        long keys = count(fields, name);
        return keys == 0 ? byDefault : keys;
    }

    private static long count(Map<?, ?> fields, String name) {
        Object value = Objects.requireNonNullElse(fields.get(name), 0L);
        if (value instanceof Long count && count >= 0 && count <= AMOUNT_MAX) {
            return count;
        }
        throw invalid(name, "expected an integer from 0 to " + AMOUNT_MAX);
    }

    private static String string(Map<?, ?> fields, String name) {
        Object value = Objects.requireNonNullElse(fields.get(name), "");
        if (value instanceof String string && string.length() <= STRING_LENGTH_MAX) {
            return string;
        }
        throw invalid(name, "expected a string of at most " + STRING_LENGTH_MAX + " characters");
    }

    private static boolean flag(Map<?, ?> fields, String name) {
        if (Objects.requireNonNullElse(fields.get(name), false) instanceof Boolean flag) {
            return flag;
        }
        throw invalid(name, "expected true or false");
    }

    private static IllegalArgumentException invalid(String name, String expected) {
        return new IllegalArgumentException("invalid " + name + ": " + expected);
    }
}
