package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * Puts the names of tables, indexes and partitions into keys and messages. What has no name keeps
 * its id. TiDB is contacted only when a table is shown.
 *
 * <p>Thread-safe.
 */
public final class TableNames {
    /** Shows ids, and contacts nothing. */
    public static final TableNames NONE = new TableNames(null, null);

    private static final Pattern ID = Pattern.compile("\\b\\d{1,18}\\b");
    private static final Pattern TABLE = Pattern.compile("\\btable (\\d{1,18})\\b");
    private static final Pattern REGION =
            Pattern.compile("\\b(?:region|regions?, such as) (\\d{1,18})\\b");
    private static final Pattern HEX_KEY =
            Pattern.compile("\\b7480\\p{XDigit}{12}[Ff]{2}(?:\\p{XDigit}{2}){9,}+\\b");

    private final Tidb tidb;
    private final NameCache cache;

    private TableNames(Tidb tidb, NameCache cache) {
        this.tidb = tidb;
        this.cache = cache;
    }

    /**
     * Returns names that are looked up as they are needed.
     *
     * @param quick whether to give up on TiDB after a second, instead of the request timeout
     * @param notes takes at most one note, which says why names are missing
     */
    public static TableNames of(Tidb tidb, boolean quick, Consumer<String> notes) {
        return new TableNames(
                tidb, new NameCache(tidb, quick, Runnable::run, notes, System::nanoTime));
    }

    /** Like {@link #NONE}, but {@link #tablesIn} lists ids. */
    public static TableNames idsOnly(Tidb off) {
        return new TableNames(off, null);
    }

    /** Returns names for a screen that is redrawn: a name appears once its lookup has finished. */
    public TableNames inBackground(Consumer<String> notes) {
        return isOn()
                ? new TableNames(
                        tidb,
                        new NameCache(tidb, false, NameCache.background(), notes, System::nanoTime))
                : this;
    }

    /** Returns names for a background task, which waits for each lookup and prints no note. */
    public TableNames waiting() {
        return isOn() ? of(tidb, false, note -> {}) : this;
    }

    public boolean isOn() {
        return cache != null;
    }

    /** Like {@link KeyLabel#of}, with names: {@code shop.orders row 7}. */
    public String key(String hex) {
        String label = KeyLabel.of(hex);
        if (!isOn() || label.equals(hex) && !hex.matches("(?:\\p{XDigit}{2})*+")) {
            return label;
        }
        return Objects.requireNonNullElse(named(bytes(hex)), label);
    }

    /** Like {@link #key}, but also names the start of the key space. */
    public String start(String hex) {
        return hex.isEmpty() ? KeyLabel.ofStart(hex) : key(hex);
    }

    /** Returns the label of a key if it has a name, and otherwise an empty string. */
    public String nameOf(Bytes key) {
        return isOn() ? Objects.requireNonNullElse(named(key), "") : "";
    }

    private String named(Bytes key) {
        long id = TableKeys.idOf(key);
        if (id == TableKeys.NO_TABLE) {
            return MetaKeys.label(key);
        }
        TableInfo table = cache.table(id);
        return table == null ? null : KeyName.of(table, key);
    }

    /** Returns the name of the table or partition of a key, or an empty string. */
    public String tableOf(Bytes key) {
        long id = isOn() ? TableKeys.idOf(key) : TableKeys.NO_TABLE;
        TableInfo table = id == TableKeys.NO_TABLE ? null : cache.table(id);
        return table == null ? "" : table.label(id);
    }

    /** Returns the keys of a region, or {@code null} if names are off or it is unknown. */
    public KeySpan keysOfRegion(String id) {
        return isOn() && id.matches("\\d{1,18}") ? cache.region(Long.parseLong(id)) : null;
    }

    /** Returns the label of a region's start key, or an empty string as {@link #keysOfRegion}. */
    public String startOfRegion(String id) {
        KeySpan keys = keysOfRegion(id);
        return keys == null ? "" : start(keys.start().toHex());
    }

    /** Replaces {@code table 45} with the table's name. The text may contain commands. */
    public String tables(String text) {
        return replace(
                text,
                TABLE,
                found -> {
                    long id = Long.parseLong(found.group(1));
                    TableInfo table = cache.table(id);
                    return table == null ? "" : "table " + table.label(id);
                });
    }

    /** Adds names to the list of table ids with which an unsafe recovery ends. */
    public String tableIds(String text) {
        return replace(
                text,
                ID,
                found -> {
                    String table = tableOf(TableKeys.table(Long.parseLong(found.group())).start());
                    return table.isEmpty() ? "" : found.group() + " (" + table + ")";
                });
    }

    /** Like {@link #tables}, and also replaces the hex keys of tables. */
    public String text(String text) {
        return tables(replace(text, HEX_KEY, found -> nameOf(bytes(found.group()))));
    }

    /** Like {@link #text}, and adds the table in which each {@code region 7} now starts. */
    public String textWithRegions(String text) {
        return replace(
                text(text),
                REGION,
                found -> {
                    KeySpan keys = keysOfRegion(found.group(1));
                    String table = keys == null ? "" : tableOf(keys.start());
                    return table.isEmpty() ? "" : found.group() + " in " + table;
                });
    }

    private static Bytes bytes(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    /** Replaces each match for which the function returns a nonempty string. */
    private String replace(String text, Pattern pattern, Function<MatchResult, String> name) {
        if (!isOn()) {
            return text;
        }
        return pattern.matcher(text)
                .replaceAll(found -> {
                    String replacement = name.apply(found);
                    return Matcher.quoteReplacement(
                            replacement.isEmpty() ? found.group() : replacement);
                });
    }

    /**
     * Lists the tables that have keys in some regions, those with most regions first.
     *
     * @param regions not called for {@link #NONE}
     * @return text such as {@code shop.orders (3 regions), shop.items (1 region)}; empty for none
     */
    public String tablesIn(Supplier<List<RegionRun>> regions) {
        List<RegionRun> runs = new ArrayList<>(tidb == null ? List.of() : regions.get());
        if (runs.isEmpty()) {
            return "";
        }
        runs.sort(Comparator.comparing(run -> run.span().start()));
        SortedSet<Long> ids = Catalog.startIds(runs);
        Catalog catalog = isOn() ? cache.catalog(ids) : Catalog.of(List.of(), ids, "names are off");
        boolean hasTables =
                catalog.isComplete()
                        || catalog.hasNames()
                        || runs.stream().map(RegionRun::span).anyMatch(TableKeys::hasTidbBoundary)
                        || tidb.isExpected();
        return hasTables ? AffectedTables.text(runs, catalog) : "";
    }
}
