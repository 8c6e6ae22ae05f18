package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.preview.RuleCheck;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Rule;

/** The output of {@code table DB.TABLE}. */
record TableReport(TableInfo info, TableParts parts, TablePlacement placement, TableNames names)
        implements TableView {
    private static final int ROWS_MAX = 20;

    /** Up to this many stores, those without a peer of the table are listed too. */
    private static final int ALL_STORES_MAX = 12;

    @Override
    public Object tree() {
        return Json.tree(TableJson.of(info, parts, placement));
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        long id = info.physicalIds().size() == 1 ? info.physicalIds().get(0) : info.id();
        rows.add(UsageText.row(parts.total(), info.label(id), Long.toString(id)));
        if (!parts.indexes().isEmpty()) {
            rows.add(UsageText.row(parts.rows(), "  rows", ""));
        }
        parts.indexes()
                .forEach((index, usage) ->
                        rows.add(
                                UsageText.row(
                                        usage,
                                        (index.global() ? "  global index " : "  index ")
                                                + index.label(),
                                        Long.toString(index.id()))));
        return new Table(UsageText.headings("TABLE", "ID"), rows);
    }

    @Override
    public String render(Screen screen, Colors paint) {
        List<String> blocks = new ArrayList<>(List.of(table().text(screen.columns(), paint)));
        List<String> remarks = new ArrayList<>();
        if (Stream.concat(
                        Stream.of(parts.total()),
                        Stream.concat(
                                parts.indexes().values().stream(),
                                parts.partitions().values().stream()))
                .anyMatch(usage -> usage.shared() > 0)) {
            remarks.add(UsageText.SHARED);
        }
        for (Table section :
                List.of(partitions(), stores(), zones(), rules(), hot(), unhealthy())) {
            int count = section.rows().size();
            if (count > 0) {
                Table first =
                        new Table(
                                section.headings(),
                                section.rows().subList(0, Math.min(count, ROWS_MAX)));
                blocks.add(
                        first.text(screen.columns(), paint)
                                + (count > ROWS_MAX ? "... more in -o json\n" : ""));
            }
        }
        if (!info.policy().isEmpty()) {
            remarks.add("Placement policy: " + SqlName.quote(info.policy()) + ".");
        }
        remarks.add(tiflash());
        if (placement.unavailableCount > 0) {
            remarks.add(
                    "A part of the table is unavailable: no quorum in "
                            + Words.count(placement.unavailableCount, "region")
                            + ".");
        }
        remarks.add(
                (placement.unhealthyCount == 0
                                ? placement.unreportedCount == 0
                                        ? "No unhealthy regions"
                                        : "The health of "
                                                + Words.count(placement.unreportedCount, "region")
                                                + " is not known yet"
                                : Words.count(placement.unhealthyCount, "unhealthy region")
                                        + "; 'pdctl explain region ID' says why")
                        + (placement.hot.isEmpty() ? ". No hot regions." : "."));
        blocks.add(
                new Table(List.of(), remarks.stream().map(List::of).toList())
                        .wrapped(screen.columns(), paint));
        return String.join("\n", blocks);
    }

    private String tiflash() {
        if (info.tiflashReplicas() == 0 && placement.tiflashRegions == 0) {
            return "No TiFlash replicas.";
        }
        String present = Words.count(placement.tiflashRegions, "region") + " on TiFlash stores.";
        return !info.isDefined()
                ? present
                : "TiFlash: "
                        + Words.count(info.tiflashReplicas(), "replica")
                        + " requested, "
                        + (info.tiflashAvailable() ? "" : "not ")
                        + "available; "
                        + present;
    }

    /** Lists the partitions in TiDB's order, or the largest first if not all are shown. */
    private Table partitions() {
        List<TableInfo.Partition> all = new ArrayList<>(parts.partitions().keySet());
        if (all.size() > ROWS_MAX) {
            all.sort(Comparator.comparingLong(one -> -parts.partitions().get(one).sizeMib()));
        }
        return new Table(
                UsageText.headings("PARTITION", "ID", "POLICY"),
                all.stream()
                        .map(one ->
                                UsageText.row(
                                        parts.partitions().get(one),
                                        SqlName.quote(one.name()),
                                        Long.toString(one.id()),
                                        one.policy()))
                        .toList());
    }

    private Table stores() {
        List<Long> ids = new ArrayList<>(placement.stores.keySet());
        if (ids.size() > ALL_STORES_MAX) {
            ids.removeIf(id -> placement.stores.get(id).peers() == 0);
            ids.sort(Comparator.comparingLong(id -> -placement.stores.get(id).leaders()));
        }
        return new Table(
                List.of("STORE", "ADDRESS", zoneHeading(), "LEADERS", "PEERS"),
                ids.stream()
                        .map(id ->
                                share(
                                        placement.stores.get(id),
                                        Long.toUnsignedString(id),
                                        placement.address(id)
                                                + (placement.isTiflash(id) ? " (TiFlash)" : ""),
                                        placement.zone(id)))
                        .toList());
    }

    private Table zones() {
        return new Table(
                List.of(zoneHeading(), "LEADERS", "PEERS"),
                placement.zones().entrySet().stream()
                        .map(zone ->
                                share(
                                        zone.getValue(),
                                        zone.getKey().isEmpty() ? "(none)" : zone.getKey()))
                        .toList());
    }

    private String zoneHeading() {
        return SafeText.oneLine(placement.zoneLabel).toUpperCase(Locale.ROOT);
    }

    private static List<String> share(TablePlacement.Share share, String... first) {
        return Stream.concat(
                        Stream.of(first),
                        Stream.of(Long.toString(share.leaders()), Long.toString(share.peers())))
                .toList();
    }

    /** Lists the rules. Those that require the same, as for many partitions, share a row. */
    private Table rules() {
        Map<String, List<Rule>> similar = new LinkedHashMap<>();
        placement
                .rules()
                .keySet()
                .forEach(rule ->
                        similar.computeIfAbsent(requirement(rule), text -> new ArrayList<>())
                                .add(rule));
        List<List<String>> rows = new ArrayList<>();
        similar.forEach((text, rules) -> {
            RuleCheck.Count count =
                    rules.stream()
                            .map(placement.rules()::get)
                            .reduce(RuleCheck.Count::plus)
                            .orElseThrow();
            String name =
                    rules.get(0).groupId()
                            + "/"
                            + rules.get(0).id()
                            + (rules.size() > 1 ? " and " + (rules.size() - 1) + " more" : "");
            rows.add(
                    List.of(
                            name,
                            text,
                            count.unmet() == 0
                                    ? "yes"
                                    : "not in "
                                            + count.unmet()
                                            + " of "
                                            + Words.count(count.regions(), "region")));
        });
        return new Table(List.of("RULE", "REQUIRES", "MET"), rows);
    }

    /** Describes a rule, such as {@code 3 voters, zone in z1,z2}. */
    static String requirement(Rule rule) {
        List<String> parts =
                new ArrayList<>(
                        List.of(
                                Words.count(
                                        rule.count(),
                                        rule.role().name().toLowerCase(Locale.ROOT))));
        rule.constraints()
                .forEach(one ->
                        parts.add(
                                (one.key()
                                                + " "
                                                + one.op().text()
                                                + " "
                                                + String.join(",", one.values()))
                                        .strip()));
        if (!rule.isolationLevel().isEmpty()) {
            parts.add("one per " + rule.isolationLevel());
        }
        return String.join(", ", parts);
    }

    private Table hot() {
        return new Table(
                List.of("HOT REGION", "KIND", "FLOW", "START KEY"),
                placement.hot.stream()
                        .limit(ROWS_MAX + 1)
                        .map(one ->
                                List.of(
                                        Long.toUnsignedString(one.region().id()),
                                        one.kind(),
                                        UsageText.rate("", one.rate()),
                                        start(one.region())))
                        .toList());
    }

    private Table unhealthy() {
        return new Table(
                List.of("UNHEALTHY REGION", "PROBLEM", "START KEY"),
                placement.unhealthy().stream()
                        .limit(ROWS_MAX + 1)
                        .map(one ->
                                List.of(
                                        Long.toUnsignedString(one.region().id()),
                                        one.text(),
                                        start(one.region())))
                        .toList());
    }

    private String start(Region region) {
        return RegionText.start(region.span(), !info.isDefined() ? TableNames.NONE : names);
    }
}
