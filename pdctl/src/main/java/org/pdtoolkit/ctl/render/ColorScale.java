package org.pdtoolkit.ctl.render;

import java.util.HexFormat;

/**
 * The colour scale of heat maps and bars. Brightness increases with the value, so the scale works
 * on dark and light backgrounds and for colour-blind users. Without colour, denser characters are
 * used instead.
 */
public record ColorScale(Colors paint) {
    // The xterm colour numbers from dark blue through green to yellow.
    private static final int[] COLOURS = {17, 18, 24, 30, 36, 72, 108, 150, 186, 228};
    private static final int MISSING = -2;
    private static final String SHADES = " ░▒▓█";
    private static final String LETTERS = ".:-=+*oO#@";

    /**
     * Renders a row of cells.
     *
     * @param levels values from 0 to 1; a negative value leaves the cell empty, and NaN marks it as
     *     missing data
     * @param width the width of each cell in columns
     */
    public String row(double[] levels, int width) {
        StringBuilder row = new StringBuilder();
        int from = 0;
        while (from < levels.length) {
            int step = step(levels[from]);
            int until = from + 1;
            while (until < levels.length && step(levels[until]) == step) {
                until++;
            }
            row.append(cells(step, (until - from) * width));
            from = until;
        }
        return row.toString();
    }

    private int steps() {
        return paint.has256() || !paint.unicode() ? COLOURS.length : SHADES.length();
    }

    private int step(double level) {
        if (Double.isNaN(level)) {
            return MISSING;
        }
        return level < 0 ? -1 : (int) Math.min(steps() - 1, Math.round(level * (steps() - 1)));
    }

    private String cells(int step, int count) {
        if (step == MISSING) {
            return paint.as(Colors.Style.FAINT, "?".repeat(count));
        }
        if (step < 0) {
            return " ".repeat(count);
        }
        if (paint.has256()) {
            return paint.on(COLOURS[step], COLOURS[step], " ".repeat(count));
        }
        String signs = paint.unicode() ? SHADES : LETTERS;
        return signs.substring(step, step + 1).repeat(count);
    }

    /** Returns the colour of a level from 0 to 1 as {@code #rrggbb}, between the scale's steps. */
    public static String rgb(double level) {
        double position = Math.max(0, Math.min(1, level)) * (COLOURS.length - 1);
        int low = Math.min(COLOURS.length - 2, (int) position);
        StringBuilder colour = new StringBuilder("#");
        for (int place = 36; place > 0; place /= 6) {
            int from = channel(COLOURS[low], place);
            double value = from + (position - low) * (channel(COLOURS[low + 1], place) - from);
            colour.append(HexFormat.of().toHexDigits((byte) Math.round(value)));
        }
        return colour.toString();
    }

    /** Returns one channel of a colour in xterm's 6x6x6 cube, which starts at number 16. */
    private static int channel(int colour, int place) {
        int digit = (colour - 16) / place % 6;
        return digit == 0 ? 0 : 55 + 40 * digit;
    }

    /** Renders all steps of the scale, for the legend. */
    public String scale() {
        double[] levels = new double[steps()];
        for (int i = 0; i < levels.length; i++) {
            levels[i] = i / (levels.length - 1.0);
        }
        return row(levels, 1);
    }

    /** Renders a bar of {@code width} columns, filled to the given fraction. */
    public String bar(double share, int width) {
        double bounded = Math.max(0, Math.min(1, share));
        if (!paint.unicode()) {
            int full = (int) Math.round(bounded * width);
            return "#".repeat(full) + ".".repeat(width - full);
        }
        // Use a thick line instead of blocks, so that the bars of adjacent rows do not merge.
        int halves = (int) Math.round(bounded * width * 2);
        String bar = "━".repeat(halves / 2) + "╸".repeat(halves % 2);
        return paint.as(Colors.Style.BAR, bar)
                + paint.as(Colors.Style.FAINT, "·".repeat(width - bar.length()));
    }
}
