package org.pdtoolkit.ctl.command.live;

import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.command.live.TopHistory.Metric;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Sections;
import org.pdtoolkit.ctl.render.Sparkline;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.tidb.TableNames;

/** Renders one screen of {@code top}. */
record TopPage(Settings settings, TopSample sample, Screen screen, Colors paint, TableNames names) {
    private static final int NARROW_COLUMNS = 80;
    private static final int BAR_COLUMNS = 6;
    private static final int BAR_COLUMNS_MAX = 20;
    private static final int STORE_CHART_COLUMNS_MIN = 16;
    private static final int CHART_ROWS_MAX = 5;
    private static final int CHART_LABEL_COLUMNS = 26;
    private static final int WRAP_COLUMNS_MIN = 10;
    private static final int ID_COLUMNS = 6;
    private static final int ALERTS_MAX = 5;
    private static final double FULL_SHARE = 0.8;
    private static final double CRITICAL_SHARE = 0.95;

    /** The rows that charts leave to hot regions and operators, whose number keeps changing. */
    private static final int RESERVED_ROWS = 12;

    private static final List<Metric> STORE_CHARTS =
            List.of(Metric.LEADERS, Metric.REGIONS, Metric.WRITE);
    private static final List<Metric> CHARTS =
            List.of(Metric.TSO, Metric.WRITE, Metric.READ, Metric.REGIONS, Metric.OPERATORS);

    /** Renders the page without history and keys. */
    String snapshot(TopOverview overview) {
        Sections page = new Sections(screen, paint);
        page.head(head());
        addTables(page, overview, null);
        return page.text();
    }

    /**
     * Renders the live page.
     *
     * @param late whether the next sample is overdue
     * @param keys whether keys can be read
     */
    String live(TopControls controls, boolean late, boolean keys) {
        Sections page = new Sections(screen, paint);
        page.head(head());
        if (controls.paused()) {
            page.warning("PAUSED: the data below is from " + time());
        } else if (late) {
            page.alarm("waiting for PD; the data below is from " + time());
        }
        if (keys) {
            page.foot(controls.footer(paint));
        }
        if (controls.help()) {
            page.section("HELP", 1, TopControls.HELP);
        } else {
            controls.view().addTo(page, this);
        }
        return page.text();
    }

    private String time() {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(sample.time());
    }

    /** Sanitizes a text and wraps it to the width of the screen. */
    List<String> wrapped(String text) {
        return wrapped("", text);
    }

    /** Like {@link #wrapped(String)}, after an ASCII label below which the lines are indented. */
    List<String> wrapped(String label, String text) {
        int width = Math.max(WRAP_COLUMNS_MIN, screen.width() - label.length());
        List<String> lines = new ArrayList<>();
        Table cell = Table.ofRow(text);
        for (String line : cell.wrapped(width, paint).lines().toList()) {
            // A table does not split a long word, such as a key.
            for (String rest = line; !rest.isEmpty(); ) {
                String part = SafeText.cut(rest, width);
                lines.add((lines.isEmpty() ? label : " ".repeat(label.length())) + part);
                rest = rest.substring(part.length());
            }
        }
        return lines;
    }

    /** Adds the severe alerts, which every view shows. */
    void addAlarms(Sections page) {
        sample.alerts().stream().filter(TopSample.Alert::severe).forEach(a -> page.alarm(a.text()));
    }

    /**
     * Adds the tables of the whole cluster.
     *
     * @param history {@code null} for a page without charts and without a selection
     */
    void addTables(Sections page, TopOverview overview, TopHistory history) {
        List<TopSample.Alert> alerts = sample.alerts();
        for (TopSample.Alert alert : alerts.subList(0, Math.min(ALERTS_MAX, alerts.size()))) {
            if (alert.severe()) {
                page.alarm(alert.text());
            } else {
                page.warning(alert.text());
            }
        }
        if (alerts.size() > ALERTS_MAX) {
            page.warning("and " + (alerts.size() - ALERTS_MAX) + " more; run 'pdctl doctor'");
        }
        if (!sample.tolerance().isEmpty()) {
            wrapped(sample.tolerance()).forEach(page::head);
        }
        page.section("MEMBER        STATE      ROLE     PRIO  ADDRESS", 2, members());
        ClusterState state = sample.state();
        if (state != null) {
            addStores(page, overview, history);
        }
        if (history != null) {
            addCharts(page, history);
        }
        if (state == null) {
            return;
        }
        List<String> hot = new ArrayList<>();
        boolean named =
                state.hot().stream()
                        .limit(screen.rows())
                        .anyMatch(each -> !names.startOfRegion(each.region()).isEmpty());
        List<String> listed = overview.stores().stream().map(ClusterState.Store::id).toList();
        for (ClusterState.Hot each : state.hot()) {
            if (!overview.filter().isEmpty() && !listed.contains(each.store())) {
                continue;
            }
            String flow = Sizes.text(each.rate()) + "/s";
            String start = hot.size() < screen.rows() ? names.startOfRegion(each.region()) : "";
            named |= !start.isEmpty();
            if (named && start.isEmpty()) {
                // The lookup is still running, or the region has been merged away.
                start = "(unknown)";
            }
            hot.add(
                    SafeText.cell(paint.sanitize(each.region()), 14)
                            + SafeText.cell(paint.sanitize(each.store()), 11)
                            + SafeText.cell(each.kind(), 9)
                            + (start.isEmpty()
                                    ? flow
                                    : SafeText.cell(flow, 13) + paint.sanitize(start)));
        }
        page.section(
                "HOT REGION    STORE      KIND     FLOW" + (named ? "         START KEY" : ""),
                1,
                hot);
        List<String> operators = new ArrayList<>();
        state.operators()
                .forEach(text -> operators.add(paint.sanitize(OperatorText.of(text).brief())));
        page.section("OPERATORS " + operators.size(), 1, operators);
    }

    private String head() {
        String name = settings.context().name();
        String cluster =
                paint.sanitize(name.isEmpty() ? settings.endpoints().get(0).toString() : name);
        ClusterState state = sample.state();
        if (state == null) {
            return String.join("  ", cluster, "NO DATA", time());
        }
        String leader = state.members().leader();
        return String.join(
                "  ",
                cluster,
                leader.isEmpty() ? "NO LEADER" : "leader " + paint.sanitize(leader),
                "TSO " + (sample.tsoRate() < 0 ? "unknown" : number(sample.tsoRate()) + "/s"),
                number((double) state.regions()) + " regions",
                time());
    }

    static String number(double value) {
        return String.format(Locale.ROOT, "%,.0f", value);
    }

    private List<String> members() {
        List<String> lines = new ArrayList<>();
        for (TopSample.MemberRow member : sample.members()) {
            Colors.Style style =
                    switch (member.state()) {
                        case TopSample.HEALTHY -> Colors.Style.GOOD;
                        case TopSample.RESPONDS -> Colors.Style.WARNING;
                        default -> Colors.Style.BAD;
                    };
            lines.add(
                    SafeText.cell(paint.sanitize(member.name()), 14)
                            + paint.as(style, SafeText.cell(member.state(), 11))
                            + SafeText.cell(member.role(), 9)
                            + SafeText.cell(member.priority(), 6)
                            + paint.sanitize(String.join(",", member.urls())));
        }
        return lines;
    }

    private void addStores(Sections page, TopOverview overview, TopHistory history) {
        List<ClusterState.Store> all = sample.stores();
        List<ClusterState.Store> stores = overview.stores();
        int selected = history == null ? -1 : overview.selected();
        if (!overview.filter().isEmpty()) {
            page.warning(
                    "filter '%s': %s of %s stores; Esc clears it"
                            .formatted(overview.filter().text(), stores.size(), all.size()));
        }
        if (selected >= 0) {
            page.foot(paint.sanitize(sample.storeLine(stores.get(selected).id())));
        }
        long leaders = Math.max(1, max(all, ClusterState.Store::leaders));
        long regions = Math.max(1, max(all, ClusterState.Store::regions));
        int ids = (int) Math.max(ID_COLUMNS, 1 + max(all, store -> store.id().length()));
        // Long ids take their columns from the three bars.
        int spare = Math.max(0, screen.width() - NARROW_COLUMNS) - (ids - ID_COLUMNS);
        int growth = spare < 0 ? Math.floorDiv(spare, 3) : spare / 10;
        int bar = Math.max(1, Math.min(BAR_COLUMNS_MAX, BAR_COLUMNS + growth));
        int chart = (spare - 3 * (bar - BAR_COLUMNS)) / STORE_CHARTS.size();
        List<Metric> charts =
                history == null || chart < STORE_CHART_COLUMNS_MIN ? List.of() : STORE_CHARTS;
        ColorScale ramp = new ColorScale(paint);
        List<String> lines = new ArrayList<>();
        for (ClusterState.Store store : stores) {
            String state = sample.stateOf(store);
            Colors.Style style = state.equals("Up") ? Colors.Style.GOOD : Colors.Style.BAD;
            StringBuilder line =
                    new StringBuilder(
                            selected < 0 ? "" : TopCursor.marker(lines.size() == selected));
            line.append(SafeText.cell(paint.sanitize(store.id()), ids))
                    .append(paint.as(style, SafeText.cell(paint.sanitize(state), 13)))
                    .append(ramp.bar((double) store.leaders() / leaders, bar))
                    .append(SafeText.cell(" " + store.leaders(), 8))
                    .append(ramp.bar((double) store.regions() / regions, bar))
                    .append(SafeText.cell(" " + store.regions(), 8))
                    .append(ramp.bar(usedShare(store), bar))
                    .append(share(usedShare(store)))
                    .append(SafeText.cell(Sizes.text(store.writeRate()), 10))
                    .append(SafeText.cell(Sizes.text(store.readRate()), 10));
            for (Metric metric : charts) {
                line.append(history.ofStore(store.id(), metric, chart - 2).rows(1, paint).get(0));
                line.append("  ");
            }
            lines.add(line.toString().stripTrailing());
        }
        String indent = selected < 0 ? "" : TopCursor.marker(false);
        page.section(indent + storeTitle(ids, bar, charts, chart), 3, lines, Math.max(0, selected));
    }

    private static long max(
            List<ClusterState.Store> all, ToLongFunction<ClusterState.Store> value) {
        return all.stream().mapToLong(value).max().orElse(0);
    }

    private static String storeTitle(int ids, int bar, List<Metric> charts, int chart) {
        StringBuilder title = new StringBuilder(SafeText.cell("STORE", ids));
        title.append(SafeText.cell("STATE", 13))
                .append(SafeText.cell("LEADERS", bar + 8))
                .append(SafeText.cell("REGIONS", bar + 8))
                .append(SafeText.cell("DISK", bar + 6))
                .append(SafeText.cell("WRITE/s", 10))
                .append(SafeText.cell("READ/s", 10));
        for (Metric metric : charts) {
            String name = label(metric) + " TREND";
            title.append(" ".repeat(Math.max(0, chart - 2 - name.length())))
                    .append(name)
                    .append("  ");
        }
        return title.toString().stripTrailing();
    }

    static double usedShare(ClusterState.Store store) {
        double capacity = Sizes.bytes(store.capacity());
        return capacity <= 0 ? 0 : 1 - Sizes.bytes(store.available()) / capacity;
    }

    /** Adds the charts of the whole cluster, if the screen has rows to spare. */
    private void addCharts(Sections page, TopHistory history) {
        int height = Math.min(CHART_ROWS_MAX, (page.freeRows() - RESERVED_ROWS) / CHARTS.size());
        if (height < 1 || screen.width() < NARROW_COLUMNS) {
            return;
        }
        List<String> lines = new ArrayList<>();
        for (Metric metric : CHARTS) {
            Sparkline chart = history.ofCluster(metric, screen.width() - CHART_LABEL_COLUMNS - 1);
            List<String> rows = chart.rows(height, paint);
            for (int row = 0; row < height; row++) {
                String name = row == 0 ? label(metric) : "";
                String scale =
                        row == 0
                                ? bound("max ", metric, chart.max())
                                : row == height - 1 ? bound("min ", metric, chart.min()) : "";
                lines.add(
                        SafeText.cell(name, 11)
                                + SafeText.cell(scale, CHART_LABEL_COLUMNS - 11)
                                + rows.get(row));
            }
        }
        page.section("HISTORY", 2 * CHART_ROWS_MAX, lines);
    }

    private static String label(Metric metric) {
        boolean rate = metric == Metric.TSO || metric == Metric.WRITE || metric == Metric.READ;
        return metric + (rate ? "/s" : "");
    }

    private static String bound(String name, Metric metric, double value) {
        if (Double.isNaN(value)) {
            return "";
        }
        boolean bytes = metric == Metric.WRITE || metric == Metric.READ;
        return name + (bytes ? Sizes.text(value) : number(value));
    }

    /**
     * Formats a store's disk usage as a percentage. Highlights 80% and above, because PD then stops
     * moving regions to the store.
     */
    private String share(double used) {
        String text = SafeText.cell(" " + Math.round(used * 100) + "%", 6);
        if (used < FULL_SHARE) {
            return text;
        }
        return paint.as(used < CRITICAL_SHARE ? Colors.Style.WARNING : Colors.Style.BAD, text);
    }
}
