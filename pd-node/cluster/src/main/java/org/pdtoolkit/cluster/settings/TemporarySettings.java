package org.pdtoolkit.cluster.settings;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.LenientJson;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.JsonTree;

/**
 * Scheduling settings with a TTL. Backup and import tools use them to slow scheduling down; if a
 * tool crashes, its settings simply expire. They are stored under a separate key, so the permanent
 * values are unchanged.
 *
 * <p>Source: {@code SaveTTLConfig} in PD's {@code server/server.go}.
 */
public final class TemporarySettings implements RecordReader {
    private static final String PATH = KeyPath.CONFIG_TTL;
    private static final String VALUE = "value";
    private static final String UNTIL = "until";
    private static final Pattern NUMBER =
            Pattern.compile("\\d{1,19}(\\.\\d{0,30})?([eE]\\+?\\d{1,2})?");
    private static final List<String> YES = List.of("1", "t", "T", "true", "TRUE", "True");
    private static final List<String> NO = List.of("0", "f", "F", "false", "FALSE", "False");

    /**
     * The allowed TTL in seconds. The upper bound is etcd's maximum lease TTL, because PD keeps
     * these settings under a lease.
     */
    private static final ValueRange SECONDS = ValueRange.whole(0, 9_000_000_000L);

    private static final Set<Setting> SUPPORTED =
            Set.of(
                    Setting.MAX_SNAPSHOT_COUNT,
                    Setting.MAX_MERGE_REGION_SIZE,
                    Setting.MAX_PENDING_PEER_COUNT,
                    Setting.MAX_MERGE_REGION_KEYS,
                    Setting.LEADER_SCHEDULE_LIMIT,
                    Setting.REGION_SCHEDULE_LIMIT,
                    Setting.REPLICA_SCHEDULE_LIMIT,
                    Setting.MERGE_SCHEDULE_LIMIT,
                    Setting.HOT_REGION_SCHEDULE_LIMIT,
                    Setting.SPLIT_SCATTER_SCHEDULE_LIMIT,
                    Setting.SCHEDULER_MAX_WAITING_OPERATOR,
                    Setting.ENABLE_LOCATION_REPLACEMENT,
                    Setting.ENABLE_TIKV_SPLIT_REGION);

    private final LongSupplier unixMillis;

    /**
     * One stored temporary setting.
     *
     * @param value the JSON value, which may be invalid
     * @param until the expiry time in Unix milliseconds
     */
    public record Entry(Object value, long until) {
        static Entry fromJson(Map<?, ?> json) {
            return new Entry(json.get(VALUE), json.get(UNTIL) instanceof Long until ? until : 0);
        }

        Map<String, Object> toJson() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put(VALUE, value);
            json.put(UNTIL, until);
            return json;
        }
    }

    public TemporarySettings(LongSupplier unixMillis) {
        this.unixMillis = unixMillis;
    }

    @Override
    public List<String> paths() {
        return List.of(KeyPath.CONFIG, PATH);
    }

    /**
     * Applies the temporary values to scheduling. They override the permanent settings, so this
     * reader must run after {@code ConfigRecords}.
     */
    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Settings settings = ConfigDocument.of(records).settings();
        for (Map.Entry<String, Entry> one : inEffect(records.get(PATH)).entrySet()) {
            Setting setting = Setting.of(one.getKey()).orElseThrow();
            Object value = value(setting, one.getValue().value()).orElseThrow();
            settings = settings.withTemporary(setting, value, one.getValue().until());
        }
        into.cluster().settings(settings);
        problem(records.get(PATH))
                .ifPresent(reason -> into.cluster().failures().invalidRecord(PATH, reason));
    }

    /**
     * Returns a description of the first invalid entry in the stored temporary settings, if there
     * is one. Invalid entries are skipped on load.
     */
    private static Optional<String> problem(Bytes record) {
        if (record == null) {
            return Optional.empty();
        }
        LenientJson json = LenientJson.parse(record);
        if (!json.complete() || !(json.value() instanceof Map<?, ?> entries)) {
            return Optional.of("the record of temporary settings is not a complete JSON object");
        }
        return entries.entrySet().stream()
                .filter(entry -> !isValid((String) entry.getKey(), entry.getValue()))
                .findFirst()
                .map(entry ->
                        ("ignoring the temporary setting %s because its stored"
                                        + " value %s is invalid")
                                .formatted(
                                        ValueRange.shown(entry.getKey()),
                                        ValueRange.shown(entry.getValue())));
    }

    private static boolean isValid(String path, Object entry) {
        return entry instanceof Map<?, ?> fields
                && Setting.of(path)
                        .flatMap(setting -> value(setting, fields.get(VALUE)))
                        .isPresent();
    }

    /** Returns the entries of a stored record that are in effect, by dotted setting name. */
    Map<String, Entry> inEffect(Bytes record) {
        Map<String, Entry> entries = decode(record);
        entries.entrySet()
                .removeIf(entry ->
                        entry.getValue().until() <= unixMillis.getAsLong()
                                || !isValid(entry.getKey(), entry.getValue().toJson()));
        return entries;
    }

    /** Returns whether the setting at this dotted path has an unexpired temporary value. */
    boolean isActive(Records records, String path) {
        Entry entry = stored(records).get(path);
        return entry != null && entry.until() > unixMillis.getAsLong();
    }

    /**
     * Returns the change that sets temporary values.
     *
     * @param values the new values, keyed by dotted setting name
     * @param seconds the TTL; 0 deletes the temporary values
     * @throws ApiException if a setting does not support a TTL, or a value is out of range
     */
    Change<Void> set(Records records, Map<?, ?> values, long seconds) {
        SECONDS.check("ttlSecond", seconds);
        Map<String, Entry> stored = stored(records);
        for (Map.Entry<?, ?> given : values.entrySet()) {
            String path = (String) given.getKey();
            Setting setting = Setting.of(path).filter(SUPPORTED::contains).orElse(null);
            if (setting == null) {
                throw new ApiException(ConfigErrors.TEMPORARY_UNSUPPORTED, path);
            }
            if (seconds == 0) {
                stored.remove(path);
            } else {
                long until = unixMillis.getAsLong() + seconds * 1_000;
                stored.put(path, new Entry(checked(setting, given.getValue()), until));
            }
        }
        return written(stored);
    }

    /** Deletes expired values. Call every few seconds. */
    public CompletableFuture<Void> removeExpired(PdScheduling cluster) {
        long now = unixMillis.getAsLong();
        if (stored(cluster.records()).values().stream().allMatch(entry -> entry.until() > now)) {
            return CompletableFuture.completedFuture(null);
        }
        return cluster.change(state -> {
            Map<String, Entry> left = stored(cluster.records());
            left.values().removeIf(entry -> entry.until() <= now);
            return written(left);
        });
    }

    private static Change<Void> written(Map<String, Entry> stored) {
        Change.Writes writes = new Change.Writes();
        return stored.isEmpty()
                ? writes.delete(PATH).returning(null)
                : writes.put(PATH, encode(stored)).returning(null);
    }

    /** Encodes the value of {@link KeyPath#CONFIG_TTL} from entries by dotted setting name. */
    public static Bytes encode(Map<String, Entry> entries) {
        Map<String, Object> json = new TreeMap<>();
        entries.forEach((path, entry) -> json.put(path, entry.toJson()));
        return JsonTree.encode(json);
    }

    private static Map<String, Entry> stored(Records records) {
        return decode(records.get(PATH));
    }

    /** Decodes the output of {@link #encode}. A null or malformed record has no entries. */
    public static Map<String, Entry> decode(Bytes record) {
        Map<String, Entry> entries = new TreeMap<>();
        if (record != null && LenientJson.parse(record).value() instanceof Map<?, ?> all) {
            all.forEach((path, entry) -> {
                if (entry instanceof Map<?, ?> fields) {
                    entries.put((String) path, Entry.fromJson(fields));
                }
            });
        }
        return entries;
    }

    /** Validates a temporary value and returns its stored form, which is a string, as in PD. */
    private static String checked(Setting setting, Object json) {
        Object value = parsed(setting, json);
        ConfigTable.row(setting.path()).range().check(setting.path(), value);
        return value.toString();
    }

    /**
     * Parses a stored value. Returns empty if it is invalid, so the permanent value stays in
     * effect.
     */
    private static Optional<Object> value(Setting setting, Object stored) {
        return Optional.ofNullable(parsed(setting, stored))
                .filter(json -> SUPPORTED.contains(setting))
                .filter(ConfigTable.row(setting.path()).range()::contains)
                .map(json -> ConfigTable.row(setting.path()).type().fromJson().apply(json));
    }

    /**
     * Normalizes a temporary value to the setting's JSON type. As in PD, numbers and booleans may
     * be quoted, and the fractional part of an integer setting is dropped. Any other value is
     * returned unchanged.
     */
    private static Object parsed(Setting setting, Object json) {
        String word = String.valueOf(json);
        if (setting.kind() == Setting.Kind.SWITCH) {
            boolean on = YES.contains(word);
            return on || NO.contains(word) ? String.valueOf(on) : json;
        }
        if (!NUMBER.matcher(word).matches()) {
            return json;
        }
        BigInteger whole = new BigDecimal(word).toBigInteger();
        return whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : json;
    }
}
