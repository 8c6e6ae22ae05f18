package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.schedule.region.KeySpan;

/** Draws a {@link HeatMap} for a terminal. */
final class HeatMapText {
    /** The lines above and below the rows, without the remarks. */
    static final int AROUND_LINES = 6;

    /** The width of row labels without names, including the space after them. */
    static final int LABEL_COLUMNS = 17;

    private static final int FRAME_COLUMNS = 2;
    private static final int CELL_COLUMNS_MAX = 10;

    private final HeatMap map;
    private final HeatKeys selected;
    private final int width;
    private final int labels;
    private final Colors paint;
    private final ColorScale scale;
    private final StringBuilder text = new StringBuilder();

    private HeatMapText(HeatMap map, HeatKeys selected, int width, int labels, Colors paint) {
        this.labels = labels;
        this.selected = selected;
        this.map = map;
        this.width = width;
        this.paint = paint;
        scale = new ColorScale(paint);
    }

    /** Returns the number of time columns that fit a screen. */
    static int columnsMax(int width, int labels) {
        return Math.max(2, width - labels - FRAME_COLUMNS);
    }

    static String draw(HeatMap map, HeatKeys selected, int width, int labels, Colors paint) {
        return new HeatMapText(map, selected, width, labels, paint).draw();
    }

    private String draw() {
        paragraph(map.title());
        if (map.matrix().rows().isEmpty()) {
            paragraph(
                    "There are no samples of this period. The PD leader takes one each minute once"
                            + " the stores have started.");
            map.remarks().forEach(this::paragraph);
            return text.toString();
        }
        paragraph(map.subtitle());
        int cell =
                Math.min(
                        CELL_COLUMNS_MAX,
                        Math.max(1, columnsMax(width, labels) / map.matrix().columns()));
        String edge = paint.as(Colors.Style.FAINT, paint.unicode() ? "│" : "|");
        String previous = "";
        for (HeatMatrix.Row row : map.matrix().rows()) {
            String label = paint.sanitize(map.label(row));
            double[] levels = row.cells().stream().mapToDouble(map.matrix()::level).toArray();
            text.append(SafeText.cell(distinct(label, previous), labels)).append(edge);
            text.append(scale.row(levels, cell)).append(edge).append('\n');
            previous = label;
        }
        axis(cell);
        legend();
        map.remarks().forEach(this::paragraph);
        zoomHint();
        return text.toString();
    }

    /** Shortens a label that would look like the previous one to the part in which they differ. */
    private String distinct(String label, String previous) {
        int shared = Arrays.mismatch(label.toCharArray(), previous.toCharArray());
        int visible = labels - 2;
        if (label.length() < labels || shared < visible) {
            return label;
        }
        return "~" + label.substring(Math.min(shared - 2, label.length() - visible));
    }

    private void axis(int cell) {
        StringBuilder line = new StringBuilder();
        String mark = paint.unicode() ? "└" : "^";
        map.ticks(cell)
                .forEach((column, time) -> {
                    int at = labels + 1 + column * cell;
                    if (at >= line.length() && at + 1 + time.length() <= width) {
                        line.append(" ".repeat(at - line.length())).append(mark + time);
                    }
                });
        text.append(line).append('\n');
    }

    private void legend() {
        List<String> entries = new ArrayList<>();
        List<Integer> widths = new ArrayList<>();
        List<Double> levels = new ArrayList<>(HeatMap.LEGEND_LEVELS);
        levels.add(Double.NaN);
        for (double level : levels) {
            String meaning =
                    Double.isNaN(level) ? "no data" : HeatMap.rate(map.matrix().rateAt(level));
            // Without colour, the lowest level is a space, which needs no entry.
            String sign = scale.row(new double[] {level}, 1);
            if (!sign.isBlank()) {
                entries.add(sign + " " + meaning);
                widths.add(2 + meaning.length());
            }
        }
        wrap(entries, widths, "  ");
    }

    /** Prints the flags that show only the hottest row and its neighbours. */
    private void zoomHint() {
        List<HeatMatrix.Row> rows = map.matrix().rows();
        int hottest =
                rows.indexOf(
                        rows.stream()
                                .max(Comparator.comparing(HeatMatrix.Row::peak))
                                .orElseThrow());
        KeySpan keys =
                new KeySpan(
                        rows.get(Math.max(0, hottest - 1)).keys().start(),
                        rows.get(Math.min(rows.size() - 1, hottest + 1)).keys().end());
        if (keys.equals(map.data().keys())) {
            return;
        }
        // Not wrapped, so that it can be copied.
        text.append(paint.sanitize("To zoom in on the hottest row, " + selected.narrowTo(keys)));
        text.append('\n');
    }

    private void paragraph(String sentence) {
        List<String> words = List.of(paint.sanitize(sentence).split(" ", -1));
        wrap(words, words.stream().map(SafeText::width).toList(), " ");
    }

    private void wrap(List<String> parts, List<Integer> widths, String separator) {
        int used = 0;
        for (int i = 0; i < parts.size(); i++) {
            if (i > 0) {
                boolean fits = used + separator.length() + widths.get(i) <= width;
                text.append(fits ? separator : "\n  ");
                used = fits ? used + separator.length() : 2;
            }
            text.append(parts.get(i));
            used += widths.get(i);
        }
        text.append('\n');
    }
}
