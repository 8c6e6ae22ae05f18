package org.pdtoolkit.ctl.render;

/**
 * The screen area available for output.
 *
 * @param columns the width; 0 if unknown or unlimited
 * @param rows the height, excluding the row for the next prompt
 */
public record Screen(int columns, int rows) {
    private static final int USUAL_COLUMNS = 80;
    private static final int USUAL_ROWS = 24;

    static Screen of(Console.Tty tty) {
        int rows = tty.rows() > 0 ? tty.rows() : USUAL_ROWS;
        return new Screen(tty.columns(), Math.max(1, rows - 1));
    }

    /** Returns the width, or 80 if it is unknown. */
    public int width() {
        return columns > 0 ? columns : USUAL_COLUMNS;
    }
}
