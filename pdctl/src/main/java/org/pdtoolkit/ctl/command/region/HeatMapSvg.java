package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Times;

/** Draws a {@link HeatMap} as a self-contained SVG image without scripts. Sizes are in pixels. */
final class HeatMapSvg {
    private static final int MARGIN = 16;
    private static final int LINE = 18;
    private static final int ROW = 14;
    private static final double CHARACTER = 7.3;
    private static final int LABEL_CHARACTERS = 32;
    private static final int NAME_CHARACTERS_MAX = 64;
    private static final int PLOT = 840;
    private static final int LEGEND_ENTRY = 130;
    private static final String MISSING = "url(#missing)";
    private static final String HEAD =
            """
            <?xml version="1.0" encoding="UTF-8"?>
            <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" \
            viewBox="0 0 %1$s %2$s" font-family="monospace" font-size="12">
            <title>%3$s</title>
            <defs><pattern id="missing" width="6" height="6" patternUnits="userSpaceOnUse">\
            <rect width="6" height="6" fill="#eee"/><path d="M0 6L6 0" stroke="#888"/>\
            </pattern></defs>
            <rect width="%1$s" height="%2$s" fill="#fff"/>
            """;

    private final HeatMap map;
    private final int labelCharacters;
    private final int left;
    private final int imageWidth;
    private final int lineCharacters;
    private final StringBuilder body = new StringBuilder();

    /** The top of the next line. */
    private int y = MARGIN;

    private HeatMapSvg(HeatMap map) {
        this.map = map;
        labelCharacters =
                Math.max(LABEL_CHARACTERS, Math.min(map.namesWidth(), NAME_CHARACTERS_MAX));
        left = MARGIN + (int) (labelCharacters * CHARACTER);
        imageWidth = left + PLOT + 5 * MARGIN;
        lineCharacters = (int) ((imageWidth - 2 * MARGIN) / CHARACTER);
    }

    /** Draws a map that has at least one row. */
    static String draw(HeatMap map) {
        return new HeatMapSvg(map).draw();
    }

    private String draw() {
        paragraph(map.title());
        paragraph(map.subtitle());
        y += LINE / 2;
        int cell = Math.max(1, PLOT / map.matrix().columns());
        map.matrix().rows().forEach(row -> row(row, cell));
        map.ticks(cell / CHARACTER)
                .forEach((column, time) -> {
                    rect(left + column * cell, 1, ROW, "#000", "");
                    text(left + column * cell + 4, time);
                });
        y += 3 * LINE / 2;
        legend();
        y += 3 * LINE / 2;
        map.remarks().forEach(this::paragraph);
        return HEAD.formatted(imageWidth, y + MARGIN, escape(map.title())) + body + "</svg>\n";
    }

    private void row(HeatMatrix.Row row, int cell) {
        String label = SafeText.oneLine(map.label(row));
        text(MARGIN, SafeText.cell(label, labelCharacters).stripTrailing());
        List<Long> cells = row.cells();
        int from = 0;
        for (int i = 1; i <= cells.size(); i++) {
            long value = cells.get(from);
            if (i == cells.size() || cells.get(i) != value) {
                String tip =
                        label
                                + ", "
                                + Times.local(map.matrix().columnStart(from), map.zone())
                                + ": "
                                + (value == HeatMatrix.MISSING
                                        ? "no data"
                                        : HeatMap.rate((double) value));
                rect(
                        left + from * cell,
                        (i - from) * cell,
                        ROW,
                        fill(map.matrix().level(value)),
                        tip);
                from = i;
            }
        }
        y += ROW;
    }

    private void legend() {
        List<Double> levels = new ArrayList<>(HeatMap.LEGEND_LEVELS);
        levels.add(Double.NaN);
        int x = left;
        for (double level : levels) {
            rect(x, ROW, ROW, fill(level), "");
            text(
                    x + LINE,
                    Double.isNaN(level) ? "no data" : HeatMap.rate(map.matrix().rateAt(level)));
            x += LEGEND_ENTRY;
        }
    }

    private static String fill(double level) {
        return Double.isNaN(level) ? MISSING : ColorScale.rgb(level);
    }

    private void rect(int x, int width, int height, String fill, String tip) {
        body.append(
                "<rect x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\" fill=\"%s\""
                        .formatted(x, y, width, height, fill));
        body.append(tip.isEmpty() ? "/>\n" : "><title>" + escape(tip) + "</title></rect>\n");
    }

    private void text(int x, String text) {
        body.append("<text x=\"%s\" y=\"%s\">%s</text>\n".formatted(x, y + ROW - 3, escape(text)));
    }

    private void paragraph(String sentence) {
        String rest = sentence;
        while (!rest.isEmpty()) {
            int space = rest.lastIndexOf(' ', lineCharacters);
            int end = rest.length() <= lineCharacters || space <= 0 ? rest.length() : space;
            text(MARGIN, rest.substring(0, end));
            rest = rest.substring(end).stripLeading();
            y += LINE;
        }
    }

    /** Escapes markup, control characters and the characters that XML does not allow. */
    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int c : SafeText.oneLine(text).codePoints().toArray()) {
            if (c == 0xfffe || c == 0xffff || Character.getType(c) == Character.SURROGATE) {
                escaped.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else if ("<>&\"'".indexOf(c) >= 0) {
                escaped.append("&#").append(c).append(';');
            } else {
                escaped.appendCodePoint(c);
            }
        }
        return escaped.toString();
    }
}
