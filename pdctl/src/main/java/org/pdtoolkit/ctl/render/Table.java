package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A text table that is never truncated. If it is too wide, cells are wrapped; if it is still too
 * wide, each row is printed as a block of lines.
 *
 * @param headings the column headings; empty for no heading line
 * @param rows the rows, each as long as the headings if there are any
 */
public record Table(List<String> headings, List<List<String>> rows) {
    static final String GAP = "  ";

    public Table {
        headings = List.copyOf(headings);
        rows = List.copyOf(rows);
    }

    /** Returns a table of one row, without headings. */
    public static Table ofRow(String... cells) {
        return new Table(List.of(), List.of(List.of(cells)));
    }

    /**
     * Builds a generic table from JSON: one row per record for a list, or name and value rows for a
     * single object.
     */
    public static Table of(Object tree) {
        List<?> items = Records.of(tree);
        boolean one = items.size() == 1 && items.get(0) == tree;
        if (one && tree instanceof Map) {
            return ofFields(tree);
        }
        if (items.isEmpty() || !(items.get(0) instanceof Map)) {
            return new Table(
                    List.of(), items.stream().map(item -> List.of(Records.cell(item))).toList());
        }
        List<Map<String, Object>> records = items.stream().map(Records::fields).toList();
        List<String> names = List.copyOf(Records.names(records));
        List<List<String>> rows = new ArrayList<>();
        for (Map<String, Object> record : records) {
            rows.add(names.stream().map(name -> Records.cell(record.get(name))).toList());
        }
        return new Table(names.stream().map(n -> n.toUpperCase(Locale.ROOT)).toList(), rows);
    }

    /** Returns one row for each field of an object, even if the object wraps a list. */
    public static Table ofFields(Object object) {
        List<List<String>> rows = new ArrayList<>();
        Records.fields(object)
                .forEach((name, value) -> rows.add(List.of(name, Records.cell(value))));
        return new Table(List.of(), rows);
    }

    /**
     * Renders the table, with a newline after each line.
     *
     * @param columns the screen width; 0 if unknown or unlimited
     */
    public String text(int columns, Colors paint) {
        return text(columns, paint, !headings.isEmpty());
    }

    /** Like {@link #text}, but also wraps the cells of a table that has no headings. */
    public String wrapped(int columns, Colors paint) {
        return text(columns, paint, true);
    }

    /**
     * Returns this table without as many of the optional columns as keep its rows from fitting on
     * one line.
     *
     * @param optional headings, the least important first
     */
    public Table fitting(int columns, Colors paint, String... optional) {
        Table table = this;
        for (String heading : optional) {
            int at = table.headings.indexOf(heading);
            if (columns > 0
                    && at >= 0
                    && CellWrapping.total(widths(table.lines(paint))) > columns) {
                table =
                        new Table(
                                without(table.headings, at),
                                table.rows.stream().map(row -> without(row, at)).toList());
            }
        }
        return table;
    }

    private static List<String> without(List<String> cells, int at) {
        List<String> rest = new ArrayList<>(cells);
        rest.remove(at);
        return rest;
    }

    private List<List<String>> lines(Colors paint) {
        List<List<String>> lines = new ArrayList<>();
        if (!headings.isEmpty()) {
            lines.add(headings);
        }
        rows.forEach(row -> lines.add(row.stream().map(paint::sanitize).toList()));
        return lines;
    }

    private String text(int columns, Colors paint, boolean wrap) {
        List<List<String>> lines = lines(paint);
        List<Integer> widths = widths(lines);
        if (columns <= 0 || !wrap || CellWrapping.total(widths) <= columns) {
            return aligned(lines, widths, paint);
        }
        List<Integer> narrower = CellWrapping.fitted(lines, widths, columns);
        if (narrower == null && headings.isEmpty()) {
            return aligned(lines, widths, paint);
        }
        return narrower == null ? blocks(lines, paint) : aligned(lines, narrower, paint);
    }

    private static List<Integer> widths(List<List<String>> lines) {
        List<Integer> widths = new ArrayList<>();
        for (List<String> line : lines) {
            for (int i = 0; i < line.size(); i++) {
                int width = SafeText.width(line.get(i));
                if (i == widths.size()) {
                    widths.add(width);
                } else if (width > widths.get(i)) {
                    widths.set(i, width);
                }
            }
        }
        return widths;
    }

    /** Renders aligned columns, wrapping cells that are wider than their column. */
    private String aligned(List<List<String>> lines, List<Integer> widths, Colors paint) {
        StringBuilder text = new StringBuilder();
        boolean heading = !headings.isEmpty();
        for (List<String> line : lines) {
            List<List<String>> cells = new ArrayList<>();
            int height = 1;
            for (int i = 0; i < line.size(); i++) {
                cells.add(CellWrapping.folded(line.get(i), widths.get(i)));
                height = Math.max(height, cells.get(i).size());
            }
            for (int level = 0; level < height; level++) {
                append(text, cells, level, widths, heading ? Colors.NONE : paint);
                if (heading) {
                    int from = text.lastIndexOf("\n", text.length() - 2) + 1;
                    String plain = text.substring(from, text.length() - 1);
                    text.setLength(from);
                    text.append(paint.as(Colors.Style.HEADING, plain)).append('\n');
                }
            }
            heading = false;
        }
        return text.toString();
    }

    private static void append(
            StringBuilder text,
            List<List<String>> cells,
            int level,
            List<Integer> widths,
            Colors paint) {
        int blanks = 0;
        for (int i = 0; i < cells.size(); i++) {
            List<String> parts = cells.get(i);
            String part = level < parts.size() ? parts.get(level) : "";
            if (!part.isEmpty()) {
                text.append(" ".repeat(blanks)).append(paint.cell(part));
                blanks = 0;
            }
            blanks += widths.get(i) - SafeText.width(part) + GAP.length();
        }
        text.append('\n');
    }

    private static String blocks(List<List<String>> lines, Colors paint) {
        List<String> headings = lines.get(0);
        int widest = 0;
        for (String heading : headings) {
            widest = Math.max(widest, SafeText.width(heading));
        }
        StringBuilder text = new StringBuilder();
        for (int i = 1; i < lines.size(); i++) {
            text.append(i == 1 ? "" : "\n");
            for (int j = 0; j < headings.size(); j++) {
                String heading = headings.get(j);
                String value = lines.get(i).get(j);
                text.append(paint.as(Colors.Style.HEADING, heading));
                if (!value.isEmpty()) {
                    text.append(" ".repeat(widest - SafeText.width(heading))).append(GAP);
                    text.append(paint.cell(value));
                }
                text.append('\n');
            }
        }
        return text.toString();
    }
}
