package org.pdtoolkit.schedule.scheduler;

import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.COUNT;
import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.DURATION;
import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.NUMBER;
import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.SWITCH;
import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.TEXT;
import static org.pdtoolkit.schedule.scheduler.HotSetting.Form.WORDS;

import java.util.Collection;
import java.util.List;
import org.pdtoolkit.schedule.rule.GoTime;
import org.pdtoolkit.schedule.scheduler.SchedulerRefused.Problem;

/** The settings of {@link BalanceHotRegion}, with PD's names and defaults, in PD's order. */
enum HotSetting {
    /** Bytes a second: with less in both dimensions, a peer is not worth moving. */
    MIN_HOT_BYTE_RATE("min-hot-byte-rate", NUMBER, 100.0),
    MIN_HOT_KEY_RATE("min-hot-key-rate", NUMBER, 10.0),
    MIN_HOT_QUERY_RATE("min-hot-query-rate", NUMBER, 10.0),
    MIN_HOT_CPU_RATE("min-hot-cpu-rate", NUMBER, 10.0),
    /** After so many reports, loads show a move that is done. */
    MAX_ZOMBIE_ROUNDS("max-zombie-rounds", COUNT, 3L),
    /** How many times a move that is on its way counts. */
    PENDING_WEIGHT("pending-weight", NUMBER, 1.0),
    /** So many peers of a store are looked at. */
    MAX_PEER_NUMBER("max-peer-number", COUNT, 1_000L),
    /** Stores whose loads differ by less than this part of the highest one are equal. */
    BYTE_RATE_RANK_STEP_RATIO("byte-rate-rank-step-ratio", NUMBER, 0.05),
    KEY_RATE_RANK_STEP_RATIO("key-rate-rank-step-ratio", NUMBER, 0.05),
    QUERY_RATE_RANK_STEP_RATIO("query-rate-rank-step-ratio", NUMBER, 0.05),
    CPU_RATE_RANK_STEP_RATIO("cpu-rate-rank-step-ratio", NUMBER, 0.05),
    COUNT_RANK_STEP_RATIO("count-rank-step-ratio", NUMBER, 0.01),
    /** Two stores are even when the lower load is this part of the higher one. */
    GREAT_DEC_RATIO("great-dec-ratio", NUMBER, 0.95),
    /** For v1 only. */
    MINOR_DEC_RATIO("minor-dec-ratio", NUMBER, 0.99),
    /** A store gives when it has so many times the average load. */
    SRC_TOLERANCE_RATIO("src-tolerance-ratio", NUMBER, 1.05),
    /** A store takes when so many times its load is below the average. */
    DST_TOLERANCE_RATIO("dst-tolerance-ratio", NUMBER, 1.05),
    WRITE_LEADER_PRIORITIES("write-leader-priorities", WORDS, List.of("query", "byte")),
    WRITE_PEER_PRIORITIES("write-peer-priorities", WORDS, List.of("byte", "key")),
    READ_PRIORITIES("read-priorities", WORDS, List.of("cpu", "byte")),
    /** For v1 only: a store has to be hot or cool in both dimensions. */
    STRICT_PICKING_STORE("strict-picking-store", SWITCH, true),
    ENABLE_FOR_TIFLASH("enable-for-tiflash", SWITCH, true),
    /** Empty: v1. */
    RANK_FORMULA_VERSION("rank-formula-version", TEXT, "v2"),
    /** {@code read} or {@code write}: these are left alone. */
    FORBID_RW_TYPE("forbid-rw-type", TEXT, "none"),
    /** A peer with more than this part of its store's load is to be split. */
    SPLIT_THRESHOLDS("split-thresholds", NUMBER, 0.2),
    /** A store has to be hot or cool for so long; 0: at once. */
    HISTORY_SAMPLE_DURATION("history-sample-duration", DURATION, 300_000L),
    HISTORY_SAMPLE_INTERVAL("history-sample-interval", DURATION, 30_000L);

    /** What a value is. */
    enum Form {
        /** {@code Double}. */
        NUMBER("float64"),
        /** {@code Long}. */
        COUNT("int"),
        /** {@code Boolean}, which PD writes as a text. */
        SWITCH("bool"),
        /** {@code String}. */
        TEXT("string"),
        /** {@code List<String>}. */
        WORDS("[]string"),
        /** {@code Long}, milliseconds. */
        DURATION("time.Duration");

        private final String goType;

        Form(String goType) {
            this.goType = goType;
        }
    }

    private record Range(double min, double max) {}

    private static final long DAY_MILLIS = 86_400_000;

    private final String text;
    private final Form form;
    private final Object standard;

    HotSetting(String text, Form form, Object standard) {
        this.text = text;
        this.form = form;
        this.standard = standard;
    }

    String text() {
        return text;
    }

    Object standard() {
        return standard;
    }

    /**
     * Reads a value that a client sent or that was stored.
     *
     * @throws SchedulerRefused if it is something else
     */
    Object read(Object plain) {
        return switch (form) {
            case NUMBER -> plain instanceof Number number ? number.doubleValue() : wrong(plain);
            case COUNT -> {
                Long count = Values.whole(plain, Integer.MIN_VALUE, Integer.MAX_VALUE);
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

    /** PD takes the text only, which its own shell cannot send. */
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
            throw new SchedulerRefused(Problem.WRONG_TYPE, "invalid syntax");
        }
        try {
            return GoTime.durationMillis(duration);
        } catch (IllegalArgumentException e) {
            throw new SchedulerRefused(Problem.WRONG_TYPE, e.getMessage());
        }
    }

    /** Returns the range of a numeric setting; durations are in milliseconds. Null for others. */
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
            // Zero or less turns the comparison with the average off.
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

    /** Returns the value of {@link #read} that is nearest to {@code value} and within the range. */
    Object clamp(Object value) {
        if (!(value instanceof Number number)) {
            return value;
        }
        double clamped = Math.max(range().min, Math.min(range().max, number.doubleValue()));
        return form == Form.NUMBER ? (Object) clamped : (Object) (long) clamped;
    }

    /** Refuses a value of {@link #read} that is outside the range. */
    void checkRange(Object value) {
        if (value instanceof Number number
                && !(number.doubleValue() >= range().min && number.doubleValue() <= range().max)) {
            throw SchedulerRefused.wrongConfig(
                    "invalid %s, should be in range [%s, %s]"
                            .formatted(
                                    text,
                                    write(clamp(-Double.MAX_VALUE)),
                                    write(clamp(Double.MAX_VALUE))));
        }
    }

    private Object wrong(Object plain) {
        throw SchedulerRefused.wrongType(plain, "hotRegionSchedulerParam." + text, form.goType);
    }

    /** In the form that PD stores and lists. */
    Object write(Object value) {
        return switch (form) {
            case SWITCH -> String.valueOf(value);
            case DURATION -> GoTime.duration((Long) value);
            case NUMBER -> {
                double number = (Double) value;
                yield number == Math.rint(number) ? (Object) (long) number : value;
            }
            case COUNT, TEXT, WORDS -> value;
        };
    }
}
