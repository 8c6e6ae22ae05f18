package org.pdtoolkit.ctl.command.live;

import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.cli.OperatorText;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.Sizes;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.command.live.TopHistory.Metric;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Sections;
import org.pdtoolkit.ctl.render.Sparkline;

/** Renders one screen of {@code top}. */
record TopPage(Settings settings, TopSample sample, Screen screen, Colors paint) {
    private static final int NARROW_COLUMNS = 80;
    private static final int BAR_COLUMNS = 6;
    private static final int BAR_COLUMNS_MAX = 20;
    private static final int STORE_CHART_COLUMNS_MIN = 16;
    private static final int CHART_ROWS_MAX = 5;
    private static final int CHART_LABEL_COLUMNS = 26;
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
    String snapshot() {
        Sections page = new Sections(screen, paint);
        page.head(head());
        addTables(page, new TopControls(), null);
        return page.text();
    }

    /**
     * Renders the live page.
     *
     * @param late whether the next sample is overdue
     * @param keys whether keys can be read
     */
    String live(TopControls controls, TopHistory history, boolean late, boolean keys) {
        Sections page = new Sections(screen, paint);
        page.head(head());
        if (controls.paused()) {
            page.warning("PAUSED: the data below is from " + time());
        } else if (late) {
            page.alarm("waiting for PD; the data below is from " + time());
        }
        if (keys) {
            page.foot(controls.footer());
        }
        if (controls.help()) {
            page.section("HELP", 1, TopControls.HELP);
        } else {
            addTables(page, controls, history);
        }
        return page.text();
    }

    private String time() {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(sample.time());
    }

    private void addTables(Sections page, TopControls controls, TopHistory history) {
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
        page.section("MEMBER        STATE      ROLE     PRIO  ADDRESS", 2, members());
        ClusterState state = sample.state();
        if (state != null) {
            addStores(page, controls, history);
        }
        if (history != null) {
            addCharts(page, history);
        }
        if (state == null) {
            return;
        }
        List<String> hot = new ArrayList<>();
        for (ClusterState.Hot each : state.hot()) {
            hot.add(
                    SafeText.cell(paint.sanitize(each.region()), 14)
                            + SafeText.cell(paint.sanitize(each.store()), 11)
                            + SafeText.cell(each.kind(), 9)
                            + Sizes.text(each.rate())
                            + "/s");
        }
        page.section("HOT REGION    STORE      KIND     FLOW", 1, hot);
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

    private static String number(double value) {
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

    private void addStores(Sections page, TopControls controls, TopHistory history) {
        List<ClusterState.Store> stores = new ArrayList<>(sample.state().stores());
        // List the stores that need attention first, so that a small screen does not cut them off.
        stores.sort(
                Comparator.comparing((ClusterState.Store store) -> state(store).equals("Up"))
                        .thenComparing(controls.order()));
        long leaders =
                Math.max(1, stores.stream().mapToLong(ClusterState.Store::leaders).max().orElse(0));
        long regions =
                Math.max(1, stores.stream().mapToLong(ClusterState.Store::regions).max().orElse(0));
        int spare = Math.max(0, screen.width() - NARROW_COLUMNS);
        int bar = Math.min(BAR_COLUMNS_MAX, BAR_COLUMNS + spare / 10);
        int chart = (spare - 3 * (bar - BAR_COLUMNS)) / STORE_CHARTS.size();
        List<Metric> charts =
                history == null || chart < STORE_CHART_COLUMNS_MIN ? List.of() : STORE_CHARTS;
        ColorScale ramp = new ColorScale(paint);
        List<String> lines = new ArrayList<>();
        for (ClusterState.Store store : stores) {
            Colors.Style style = state(store).equals("Up") ? Colors.Style.GOOD : Colors.Style.BAD;
            StringBuilder line = new StringBuilder(SafeText.cell(paint.sanitize(store.id()), 6));
            line.append(paint.as(style, SafeText.cell(paint.sanitize(state(store)), 13)))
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
        StringBuilder title = new StringBuilder(SafeText.cell("STORE", 6));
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
        page.section(title.toString().stripTrailing(), 3, lines);
    }

    private String state(ClusterState.Store store) {
        boolean evicted = store.state().equals("Up") && sample.evicted().contains(store.id());
        return evicted ? "Up, evicted" : store.state();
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
