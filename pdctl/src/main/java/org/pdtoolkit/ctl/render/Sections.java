package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.List;

/**
 * Fits several titled blocks of lines (sections) onto one terminal screen by truncating the longest
 * ones.
 */
public final class Sections {
    private static final int LINES_MIN = 2;

    private record Part(String title, List<String> lines, int weight, int focus) {}

    private final Screen screen;
    private final Colors paint;
    private final List<String> head = new ArrayList<>();
    private final List<String> foot = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();

    public Sections(Screen screen, Colors paint) {
        this.screen = screen;
        this.paint = paint;
    }

    /** Adds a header line above the sections. */
    public void head(String text) {
        head.add(paint.as(Colors.Style.HEADING, cut(text)));
    }

    /** Adds a header in the colour of an error, wrapped onto at most two lines. */
    public void alarm(String text) {
        notice(Colors.Style.BAD, text);
    }

    /** Like {@link #alarm}, in the colour of a warning. */
    public void warning(String text) {
        notice(Colors.Style.WARNING, text);
    }

    private void notice(Colors.Style style, String text) {
        CellWrapping.folded(paint.sanitize(text), screen.width()).stream()
                .limit(2)
                .forEach(line -> head.add(paint.as(style, cut(line))));
    }

    /** Adds a line at the bottom of the screen, above those added earlier. */
    public void foot(String text) {
        foot.add(0, paint.as(Colors.Style.FAINT, cut(text)));
    }

    /**
     * Returns the number of rows that the content so far leaves empty; negative if it overflows.
     */
    public int freeRows() {
        return rows() - total(parts.stream().mapToInt(part -> part.lines().size()).toArray());
    }

    private int rows() {
        return screen.rows() - head.size() - foot.size();
    }

    /**
     * Adds a section. An empty section is omitted.
     *
     * @param weight the section's relative share of the screen lines
     * @param lines the rendered lines, already sanitized
     */
    public void section(String title, int weight, List<String> lines) {
        section(title, weight, lines, 0);
    }

    /** Adds a section that scrolls, if it is truncated, to the line at the index {@code focus}. */
    public void section(String title, int weight, List<String> lines, int focus) {
        if (!lines.isEmpty()) {
            parts.add(new Part(title, lines, weight, focus));
        }
    }

    /** Renders the sections, fitting them to the screen height if possible. */
    public String text() {
        int[] shown = linesOf(parts.size());
        List<String> page = new ArrayList<>(head);
        for (int i = 0; i < shown.length; i++) {
            Part part = parts.get(i);
            page.add("");
            page.add(paint.as(Colors.Style.HEADING, cut(part.title())));
            page.addAll(
                    shown[i] == part.lines().size() ? part.lines() : window(part, shown[i] - 1));
        }
        while (!foot.isEmpty() && page.size() + foot.size() < screen.rows()) {
            page.add("");
        }
        page.addAll(foot);
        return String.join("\n", page) + "\n";
    }

    /** Returns the page of a section that has its focus, and a line that counts the others. */
    private List<String> window(Part part, int size) {
        int above = Math.min(part.focus() / size * size, part.lines().size() - size);
        int below = part.lines().size() - above - size;
        List<String> lines = new ArrayList<>(part.lines().subList(above, above + size));
        String rest = above == 0 ? below + " more" : above + " above, " + below + " below";
        lines.add(paint.as(Colors.Style.FAINT, "and " + rest));
        return lines;
    }

    /**
     * Returns the number of lines for each of the first {@code count} sections. Drops trailing
     * sections if the screen is too short.
     */
    private int[] linesOf(int count) {
        int[] shown = parts.stream().limit(count).mapToInt(part -> part.lines().size()).toArray();
        while (total(shown) > rows()) {
            int longest = -1;
            for (int i = 0; i < count; i++) {
                boolean longer = longest < 0 || share(shown, i) > share(shown, longest);
                longest = shown[i] > LINES_MIN && longer ? i : longest;
            }
            if (longest < 0) {
                return count > 1 ? linesOf(count - 1) : shown;
            }
            shown[longest]--;
        }
        return shown;
    }

    private double share(int[] shown, int part) {
        return (double) shown[part] / parts.get(part).weight();
    }

    /** Returns the total height, including a blank line and a title per section. */
    private static int total(int[] shown) {
        int total = 2 * shown.length;
        for (int lines : shown) {
            total += lines;
        }
        return total;
    }

    private String cut(String text) {
        return SafeText.fitted(text, screen.width());
    }
}
