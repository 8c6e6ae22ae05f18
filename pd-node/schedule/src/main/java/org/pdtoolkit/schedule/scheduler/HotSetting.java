package org.pdtoolkit.schedule.scheduler;

import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.COUNT;
import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.DURATION;
import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.NUMBER;
import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.SWITCH;
import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.TEXT;
import static org.pdtoolkit.schedule.scheduler.HotSetting.ValueType.WORDS;

import java.util.Collection;
import java.util.List;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.units.GoDuration;

/** The settings of {@link BalanceHotRegion}, with PD's names and defaults, in PD's order. */
enum HotSetting {
    /**
     * The minimum byte rate of a hot peer, in bytes per second. A peer is not moved if its load is
     * below the minimum rate in both balanced dimensions.
     */
    MIN_HOT_BYTE_RATE("min-hot-byte-rate", NUMBER, 100.0),
    MIN_HOT_KEY_RATE("min-hot-key-rate", NUMBER, 10.0),
    MIN_HOT_QUERY_RATE("min-hot-query-rate", NUMBER, 10.0),
    MIN_HOT_CPU_RATE("min-hot-cpu-rate", NUMBER, 10.0),
    /** The number of heartbeat intervals until the statistics reflect a finished move. */
    MAX_ZOMBIE_ROUNDS("max-zombie-rounds", COUNT, 3L),
    /** The multiplier for the load of moves that heartbeats do not reflect yet. */
    PENDING_WEIGHT("pending-weight", NUMBER, 1.0),
    /** The maximum number of hot peers considered per store. */
    MAX_PEER_NUMBER("max-peer-number", COUNT, 1_000L),
    /** Store loads that differ by less than this fraction of the highest load count as equal. */
    BYTE_RATE_RANK_STEP_RATIO("byte-rate-rank-step-ratio", NUMBER, 0.05),
    KEY_RATE_RANK_STEP_RATIO("key-rate-rank-step-ratio", NUMBER, 0.05),
    QUERY_RATE_RANK_STEP_RATIO("query-rate-rank-step-ratio", NUMBER, 0.05),
    CPU_RATE_RANK_STEP_RATIO("cpu-rate-rank-step-ratio", NUMBER, 0.05),
    COUNT_RANK_STEP_RATIO("count-rank-step-ratio", NUMBER, 0.01),
    /** Two stores are balanced when the lower load reaches this fraction of the higher load. */
    GREAT_DEC_RATIO("great-dec-ratio", NUMBER, 0.95),
    /**
     * A move does not worsen a dimension if the target store's load afterwards is at most this
     * fraction of the source store's load. Used only by rank formula v1.
     */
    MINOR_DEC_RATIO("minor-dec-ratio", NUMBER, 0.99),
    /** A store is a source if its load exceeds the average multiplied by this ratio. */
    SRC_TOLERANCE_RATIO("src-tolerance-ratio", NUMBER, 1.05),
    /** A store is a target if its load multiplied by this ratio is below the average. */
    DST_TOLERANCE_RATIO("dst-tolerance-ratio", NUMBER, 1.05),
    WRITE_LEADER_PRIORITIES("write-leader-priorities", WORDS, List.of("query", "byte")),
    WRITE_PEER_PRIORITIES("write-peer-priorities", WORDS, List.of("byte", "key")),
    READ_PRIORITIES("read-priorities", WORDS, List.of("cpu", "byte")),
    /** Requires a store to be hot or cold in both dimensions. Used only by rank formula v1. */
    STRICT_PICKING_STORE("strict-picking-store", SWITCH, true),
    ENABLE_FOR_TIFLASH("enable-for-tiflash", SWITCH, true),
    /** The formula that ranks moves: v1 or v2. An empty string means v1. */
    RANK_FORMULA_VERSION("rank-formula-version", TEXT, "v2"),
    /** Disables scheduling of {@code read} or {@code write} load. */
    FORBID_RW_TYPE("forbid-rw-type", TEXT, "none"),
    /** A region is split if its peer carries more than this fraction of the store's load. */
    SPLIT_THRESHOLDS("split-thresholds", NUMBER, 0.2),
    /** How long a store must stay hot or cold before it is scheduled; 0 disables the wait. */
    HISTORY_SAMPLE_DURATION("history-sample-duration", DURATION, 300_000L),
    HISTORY_SAMPLE_INTERVAL("history-sample-interval", DURATION, 30_000L);

    /** The type of a setting's value. */
    enum ValueType {
        /** A {@code Double}. */
        NUMBER("float64"),
        /** A {@code Long}. */
        COUNT("int"),
        /** A {@code Boolean}, which PD serializes as a string. */
        SWITCH("bool"),
        /** A {@code String}. */
        TEXT("string"),
        /** A {@code List<String>}. */
        WORDS("[]string"),
        /** A {@code Long}, in milliseconds. */
        DURATION("time.Duration");

        private final String goType;

        ValueType(String goType) {
            this.goType = goType;
        }
    }

    private record Range(double min, double max) {}

    private static final long DAY_MILLIS = 86_400_000;

    private final String text;
    private final ValueType form;
    private final Object defaultValue;

    HotSetting(String text, ValueType form, Object standard) {
        this.text = text;
        this.form = form;
        this.defaultValue = standard;
    }

    String text() {
        return text;
    }

    Object defaultValue() {
        return defaultValue;
    }

    /**
     * Parses a value from a request or from storage.
     *
     * @throws SchedulerRequestException if the value has the wrong type
     */
    Object read(Object plain) {
        return switch (form) {
            case NUMBER -> plain instanceof Number number ? number.doubleValue() : wrong(plain);
            case COUNT -> {
                Long count =
                        ConfigValues.integerInRange(plain, Integer.MIN_VALUE, Integer.MAX_VALUE);
                yield count == null ? wrong(plain) : count;
            }
            case SWITCH -> readSwitch(plain);
            case TEXT -> plain instanceof String ? plain : wrong(plain);
            case WORDS -> {
                boolean words =
                        plain instanceof Collection<?> list
                                && list.stream().allMatch(String.class::isInstance);
                yield words ? List.copyOf((Collection<?>) plain) : wrong(plain);
            }
            case DURATION -> readDuration(plain);
        };
    }

    /**
     * Parses a boolean setting from a JSON boolean or a string. PD accepts only the string form,
     * which pd-ctl cannot send.
     */
    private Object readSwitch(Object plain) {
        if (plain instanceof Boolean) {
            return plain;
        }
        return switch (String.valueOf(plain)) {
            case "true" -> true;
            case "false" -> false;
            default -> wrong(plain);
        };
    }

    private Object readDuration(Object plain) {
        if (!(plain instanceof String duration)) {
            throw new SchedulerRequestException(Problem.WRONG_TYPE, "invalid syntax");
        }
        try {
            return GoDuration.parseMillis(duration);
        } catch (IllegalArgumentException e) {
            throw new SchedulerRequestException(Problem.WRONG_TYPE, e.getMessage());
        }
    }

    /**
     * Returns the valid range of a numeric or duration setting, or null for other settings.
     * Durations are in milliseconds.
     */
    private Range range() {
        return switch (this) {
            case MIN_HOT_BYTE_RATE, MIN_HOT_KEY_RATE, MIN_HOT_QUERY_RATE, MIN_HOT_CPU_RATE ->
                    new Range(0, 1e18);
            case MAX_ZOMBIE_ROUNDS, MAX_PEER_NUMBER -> new Range(0, 1e6);
            case PENDING_WEIGHT -> new Range(1, 1e6);
            case BYTE_RATE_RANK_STEP_RATIO,
                    KEY_RATE_RANK_STEP_RATIO,
                    QUERY_RATE_RANK_STEP_RATIO,
                    CPU_RATE_RANK_STEP_RATIO,
                    COUNT_RANK_STEP_RATIO ->
                    new Range(0, 1e6);
            case GREAT_DEC_RATIO, MINOR_DEC_RATIO -> new Range(0, 1);
            // A ratio of zero or less is valid: it disables comparing a store's load with the
            // average load.
            case SRC_TOLERANCE_RATIO, DST_TOLERANCE_RATIO -> new Range(-1e6, 1e6);
            case SPLIT_THRESHOLDS -> new Range(0.01, 1);
            case HISTORY_SAMPLE_DURATION, HISTORY_SAMPLE_INTERVAL -> new Range(0, DAY_MILLIS);
            case WRITE_LEADER_PRIORITIES,
                    WRITE_PEER_PRIORITIES,
                    READ_PRIORITIES,
                    STRICT_PICKING_STORE,
                    ENABLE_FOR_TIFLASH,
                    RANK_FORMULA_VERSION,
                    FORBID_RW_TYPE ->
                    null;
        };
    }

    /** Clamps a value returned by {@link #read} to the setting's range. */
    Object clamp(Object value) {
        if (!(value instanceof Number number)) {
            return value;
        }
        double clamped = Math.max(range().min, Math.min(range().max, number.doubleValue()));
        return form == ValueType.NUMBER ? (Object) clamped : (Object) (long) clamped;
    }

    /** Throws if a value returned by {@link #read} is outside the setting's range. */
    void checkRange(Object value) {
        if (value instanceof Number number
                && !(number.doubleValue() >= range().min && number.doubleValue() <= range().max)) {
            throw SchedulerRequestException.wrongConfig(
                    "invalid %s, should be in range [%s, %s]"
                            .formatted(
                                    text,
                                    write(clamp(-Double.MAX_VALUE)),
                                    write(clamp(Double.MAX_VALUE))));
        }
    }

    private Object wrong(Object plain) {
        throw SchedulerRequestException.wrongType(
                plain, "hotRegionSchedulerParam." + text, form.goType);
    }

    /** Converts a value to the form that PD persists and returns. */
    Object write(Object value) {
        return switch (form) {
            case SWITCH -> String.valueOf(value);
            case DURATION -> GoDuration.formatMillis((Long) value);
            case NUMBER -> {
                double number = (Double) value;
                yield number == Math.rint(number) ? (Object) (long) number : value;
            }
            case COUNT, TEXT, WORDS -> value;
        };
    }
}
