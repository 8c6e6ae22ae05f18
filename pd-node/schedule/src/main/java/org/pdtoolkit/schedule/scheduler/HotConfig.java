package org.pdtoolkit.schedule.scheduler;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;

/**
 * The configuration of the hot region scheduler, with a value for every {@link HotSetting}.
 *
 * <p>Immutable and thread-safe.
 */
final class HotConfig {
    static final HotConfig DEFAULT = new HotConfig(defaultValues());

    private static final List<String> BYTE_KEY = List.of("byte", "key");
    private static final List<String> QUERY_BYTE = List.of("query", "byte");

    /** The values, indexed by setting ordinal. */
    private final Object[] values;

    private HotConfig(Object[] values) {
        this.values = values;
    }

    private static Object[] defaultValues() {
        Object[] values = new Object[HotSetting.values().length];
        for (HotSetting setting : HotSetting.values()) {
            values[setting.ordinal()] = setting.defaultValue();
        }
        return values;
    }

    /**
     * Parses a persisted configuration. A missing setting keeps the behavior of the PD versions
     * that predate it. An out-of-range number is clamped.
     *
     * @param plain the persisted values, or an empty map for the defaults
     */
    static HotConfig stored(Map<String, Object> plain) {
        if (plain.isEmpty()) {
            return DEFAULT;
        }
        Object[] old = defaultValues();
        old[HotSetting.READ_PRIORITIES.ordinal()] = BYTE_KEY;
        old[HotSetting.WRITE_PEER_PRIORITIES.ordinal()] = BYTE_KEY;
        old[HotSetting.WRITE_LEADER_PRIORITIES.ordinal()] = List.of("key", "byte");
        old[HotSetting.RANK_FORMULA_VERSION.ordinal()] = "";
        return new HotConfig(old).with(plain, HotSetting::clamp);
    }

    /**
     * Returns a copy with the given settings changed.
     *
     * @param plain the new values; unknown keys are ignored
     * @throws SchedulerRequestException if a value is invalid
     */
    HotConfig with(Map<String, Object> plain) {
        return with(plain, (setting, value) -> value);
    }

    private HotConfig with(
            Map<String, Object> plain, BiFunction<HotSetting, Object, Object> adjust) {
        Object[] changed = values.clone();
        for (HotSetting setting : HotSetting.values()) {
            Object value = plain.get(setting.text());
            if (value != null) {
                changed[setting.ordinal()] = adjust.apply(setting, setting.read(value));
            }
        }
        HotConfig config = new HotConfig(changed);
        config.check();
        return config;
    }

    private void check() {
        check(HotSetting.READ_PRIORITIES, "");
        check(HotSetting.WRITE_LEADER_PRIORITIES, "cpu");
        check(HotSetting.WRITE_PEER_PRIORITIES, "cpu", "query");
        refuseIf(
                !List.of("", "v1", "v2").contains(text(HotSetting.RANK_FORMULA_VERSION)),
                "invalid rank-formula-version");
        refuseIf(
                !List.of("", "none", "read", "write").contains(text(HotSetting.FORBID_RW_TYPE)),
                "invalid forbid-rw-type");
        refuseIf(
                !(number(HotSetting.PENDING_WEIGHT) >= 1),
                "invalid pending-weight, should be at least 1");
        double split = number(HotSetting.SPLIT_THRESHOLDS);
        refuseIf(
                !(split >= 0.01 && split <= 1),
                "invalid split-thresholds, should be in range [0.01, 1.0]");
        for (HotSetting setting : HotSetting.values()) {
            setting.checkRange(values[setting.ordinal()]);
        }
    }

    private void check(HotSetting setting, String... forbidden) {
        List<String> words = words(setting);
        refuseIf(
                words.stream().anyMatch(word -> Dimension.of(word).isEmpty()),
                "invalid scheduling dimensions");
        Set<String> different = new HashSet<>(words);
        refuseIf(different.size() != words.size(), "priorities shouldn't be repeated");
        refuseIf(words.size() == 1, "priorities should have at least 2 dimensions");
        for (String word : forbidden) {
            refuseIf(
                    different.contains(word),
                    word + " is not allowed to be set in priorities for " + setting.text());
        }
    }

    private static void refuseIf(boolean bad, String text) {
        if (bad) {
            throw SchedulerRequestException.wrongConfig(text);
        }
    }

    double number(HotSetting setting) {
        return (Double) values[setting.ordinal()];
    }

    int count(HotSetting setting) {
        return ((Long) values[setting.ordinal()]).intValue();
    }

    long millis(HotSetting setting) {
        return (Long) values[setting.ordinal()];
    }

    boolean on(HotSetting setting) {
        return (Boolean) values[setting.ordinal()];
    }

    String text(HotSetting setting) {
        return (String) values[setting.ordinal()];
    }

    private List<String> words(HotSetting setting) {
        return ((List<?>) values[setting.ordinal()]).stream().map(String.class::cast).toList();
    }

    boolean forbids(Traffic traffic) {
        return text(HotSetting.FORBID_RW_TYPE).equals(traffic.text());
    }

    /** Returns whether {@code rank-formula-version} is v2. */
    boolean usesRankV2() {
        return text(HotSetting.RANK_FORMULA_VERSION).equals("v2");
    }

    /**
     * Returns whether stores are compared with the average load, which is the case if {@code
     * src-tolerance-ratio} and {@code dst-tolerance-ratio} are both positive.
     */
    boolean comparesWithAverage() {
        return number(HotSetting.SRC_TOLERANCE_RATIO) > 0
                && number(HotSetting.DST_TOLERANCE_RATIO) > 0;
    }

    /**
     * Returns the minimum hot rate of each dimension. A peer is moved only if its load reaches at
     * least one of these rates.
     */
    Loads minHotRates() {
        return new Loads(
                number(HotSetting.MIN_HOT_BYTE_RATE),
                number(HotSetting.MIN_HOT_KEY_RATE),
                number(HotSetting.MIN_HOT_QUERY_RATE),
                number(HotSetting.MIN_HOT_CPU_RATE));
    }

    Loads stepRatios() {
        return new Loads(
                number(HotSetting.BYTE_RATE_RANK_STEP_RATIO),
                number(HotSetting.KEY_RATE_RANK_STEP_RATIO),
                number(HotSetting.QUERY_RATE_RANK_STEP_RATIO),
                number(HotSetting.CPU_RATE_RANK_STEP_RATIO));
    }

    /**
     * Returns the two dimensions to balance, in priority order. Dimensions that stores do not
     * report are replaced by fallbacks.
     *
     * @param queries whether stores report query statistics
     * @param cpu whether stores report CPU statistics
     */
    List<Dimension> dimensions(HotKind kind, boolean queries, boolean cpu) {
        HotSetting setting = HotSetting.READ_PRIORITIES;
        if (kind == HotKind.WRITE_PEER) {
            setting = HotSetting.WRITE_PEER_PRIORITIES;
        } else if (kind == HotKind.WRITE_LEADER) {
            setting = HotSetting.WRITE_LEADER_PRIORITIES;
        }
        return priorities(setting, queries, cpu).stream()
                .map(word -> Dimension.of(word).orElseThrow())
                .toList();
    }

    private List<String> priorities(HotSetting setting, boolean queries, boolean cpu) {
        List<String> wanted = words(setting);
        if (!queries && (wanted.contains("query") || wanted.contains("cpu"))) {
            return withoutQueries(setting);
        }
        if (!cpu && wanted.contains("cpu")) {
            return withoutCpu(setting);
        }
        if (wanted.size() == 2) {
            return wanted;
        }
        if (!queries) {
            return withoutQueries(setting);
        }
        return cpu ? DEFAULT.words(setting) : withoutCpu(setting);
    }

    private static List<String> withoutQueries(HotSetting setting) {
        return setting == HotSetting.WRITE_LEADER_PRIORITIES ? List.of("key", "byte") : BYTE_KEY;
    }

    private static List<String> withoutCpu(HotSetting setting) {
        return setting == HotSetting.WRITE_PEER_PRIORITIES ? BYTE_KEY : QUERY_BYTE;
    }

    /** Returns the configuration in its persisted form. */
    Map<String, Object> plain() {
        Map<String, Object> plain = new LinkedHashMap<>();
        for (HotSetting setting : HotSetting.values()) {
            plain.put(setting.text(), setting.write(values[setting.ordinal()]));
        }
        return plain;
    }

    /**
     * Returns the configuration as PD's API shows it: with effective values, and without unset
     * settings.
     */
    Map<String, Object> shown(boolean queries, boolean cpu) {
        Map<String, Object> shown = plain();
        for (HotSetting setting :
                List.of(
                        HotSetting.WRITE_LEADER_PRIORITIES,
                        HotSetting.WRITE_PEER_PRIORITIES,
                        HotSetting.READ_PRIORITIES)) {
            shown.put(setting.text(), priorities(setting, queries, cpu));
        }
        shown.put(HotSetting.RANK_FORMULA_VERSION.text(), usesRankV2() ? "v2" : "v1");
        if (!forbids(Traffic.READ) && !forbids(Traffic.WRITE)) {
            shown.remove(HotSetting.FORBID_RW_TYPE.text());
        }
        return shown;
    }
}
