package org.pdtoolkit.tests.bench.report;

import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.tests.bench.report.Samples.Spread;

/**
 * Draws the rows as bars on a logarithmic scale, so that a factor is as long to the left, where
 * pd-node is worse, as to the right. The image has its own background, for light and dark pages. A
 * count can be 0 and then has no factor, so its bar is the difference as a share of the trials.
 */
final class Chart {
    private static final int WIDTH = 1060;
    private static final int TOP = 78;
    private static final int ROW = 26;
    private static final int CENTER = 875;
    private static final int HALF = 170;
    private static final double FACTOR_MAX = 30;
    private static final int OURS = 428;
    private static final int THEIRS = 510;
    private static final int VERDICT = 526;
    private static final String BETTER = "#1f6fb2";
    private static final String WORSE = "#c8500a";
    private static final String FAINT = "#57606a";
    private static final String INK = "#1f2328";
    private static final String COUNT_NOTE =
            "The bar of a count (n of N) is no factor: it shows the difference, and has its full"
                    + " length at N.";

    private final StringBuilder svg = new StringBuilder();

    private Chart() {}

    static String draw(List<Row> rows) {
        return new Chart().image(rows);
    }

    private String image(List<Row> rows) {
        int bottom = TOP + ROW * rows.size();
        boolean counts = rows.stream().anyMatch(row -> row.measure().isCount());
        int height = bottom + (counts ? 68 : 50);
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' width='%1$d'"
                        + " font-family='Helvetica, Arial, sans-serif' font-size='13'>",
                WIDTH, height);
        add("<title>pd-node compared with pd-server</title>");
        add("<rect width='%d' height='%d' rx='8' fill='#fff'/>", WIDTH, height);
        add(
                "<text x='16' y='30' font-size='17' font-weight='bold' fill='%s'>%s</text>",
                INK, "pd-node compared with pd-server");
        text(OURS, TOP - 12, "end", FAINT, "pd-node");
        text(THEIRS, TOP - 12, "end", FAINT, "pd-server");
        text(CENTER - 12, TOP - 12, "end", WORSE, "← pd-node is worse");
        text(CENTER + 12, TOP - 12, "start", BETTER, "pd-node is better →");
        for (int i = 0; i < rows.size(); i += 2) {
            add(
                    "<rect x='8' y='%d' width='%d' height='%d' fill='#f3f5f7'/>",
                    TOP + ROW * i, WIDTH - 16, ROW);
        }
        for (double factor : List.of(0.1, 1 / 3.0, 1.0, 3.0, 10.0)) {
            add(
                    "<path d='M%d %dV%d' stroke='%s'/>",
                    x(factor), TOP, bottom, factor == 1 ? FAINT : "#dde1e6");
            text(
                    x(factor),
                    bottom + 17,
                    "middle",
                    FAINT,
                    Math.round(Math.max(factor, 1 / factor)) + "×");
        }
        for (int i = 0; i < rows.size(); i++) {
            row(rows.get(i), TOP + ROW * i);
        }
        text(
                16,
                bottom + 38,
                "start",
                FAINT,
                "Medians, on a logarithmic scale. A thin line"
                        + " spans the ratios of the best and the worst runs."
                        + " A pale bar has too few runs for their spread.");
        if (counts) {
            text(16, bottom + 56, "start", FAINT, COUNT_NOTE);
        }
        return svg.append("</svg>\n").toString();
    }

    private void row(Row row, int top) {
        int baseline = top + 18;
        String colour = row.isLevel() ? FAINT : row.isWorse() ? WORSE : BETTER;
        text(16, baseline, "start", INK, row.measure().label());
        text(OURS, baseline, "end", INK, value(row.ours(), row));
        text(THEIRS, baseline, "end", INK, value(row.theirs(), row));
        text(VERDICT, baseline, "start", colour, row.verdict());
        boolean count = row.measure().isCount();
        int end = count ? CENTER + HALF * row.lead() / row.ours().count() : x(row.advantage());
        add(
                "<rect x='%d' y='%d' width='%d' height='14' fill='%s'%s/>",
                Math.min(end, CENTER),
                top + 6,
                Math.max(2, Math.abs(end - CENTER)),
                colour,
                row.isLevel() || row.isConfirmed() ? "" : " fill-opacity='0.4'");
        if (count) {
            return;
        }
        int one = x(row.advantage(row.ours().min(), row.theirs().max()));
        int other = x(row.advantage(row.ours().max(), row.theirs().min()));
        if (one != other) {
            add("<path d='M%d %dH%d' stroke='%s'/>", one, top + 13, other, INK);
        }
    }

    private static String value(Spread spread, Row row) {
        if (row.measure().isCount()) {
            return spread.failuresOfAll();
        }
        String unit = row.measure().unit();
        return Row.number(spread.median())
                + (row.measure().rate() ? "/s" : unit.startsWith("%") ? "%" : " " + unit);
    }

    private static int x(double factor) {
        double share = Math.log(factor) / Math.log(FACTOR_MAX);
        return CENTER + (int) Math.round(HALF * Math.max(-1, Math.min(1, share)));
    }

    private void text(int x, int y, String anchor, String colour, String text) {
        add("<text x='%d' y='%d' text-anchor='%s' fill='%s'>%s</text>", x, y, anchor, colour, text);
    }

    private void add(String element, Object... values) {
        svg.append(new Formatter(Locale.ROOT).format(element, values)).append('\n');
    }
}
