package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Narrows table columns by wrapping cells after commas and spaces, never inside a word. */
final class CellWrapping {
    private static final int LONG_NAME_CHARS = 16;
    private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z]\\w*+\\.\\w++(?![.:-])");

    private CellWrapping() {}

    /** Returns the total width of a table, including the gaps. */
    static int total(List<Integer> widths) {
        int total = -Table.GAP.length();
        for (int width : widths) {
            total += width + Table.GAP.length();
        }
        return total;
    }

    /**
     * Returns column widths that fit the screen, or {@code null} if a word would have to be split.
     */
    static List<Integer> fitted(List<List<String>> lines, List<Integer> widths, int columns) {
        List<Integer> least = new ArrayList<>();
        for (int i = 0; i < widths.size(); i++) {
            int longest = 0;
            for (List<String> line : lines) {
                for (String piece : pieces(line.get(i))) {
                    longest = Math.max(longest, SafeText.width(piece.stripTrailing()));
                }
            }
            least.add(longest);
        }
        if (total(least) > columns) {
            return null;
        }
        List<Integer> fitted = new ArrayList<>(widths);
        for (int over = total(fitted) - columns; over > 0; over = total(fitted) - columns) {
            int widest = 0;
            for (int i = 1; i < fitted.size(); i++) {
                if (fitted.get(i) - least.get(i) > fitted.get(widest) - least.get(widest)) {
                    widest = i;
                }
            }
            int spare = fitted.get(widest) - least.get(widest);
            fitted.set(widest, fitted.get(widest) - Math.min(spare, over));
        }
        return fitted;
    }

    /** Wraps a cell into lines of at most the given width. */
    static List<String> folded(String cell, int width) {
        if (SafeText.width(cell) <= width) {
            return List.of(cell);
        }
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String piece : pieces(cell)) {
            boolean full = SafeText.width((line + piece).stripTrailing()) > width;
            if (full && !line.isEmpty()) {
                lines.add(line.toString().stripTrailing());
                line.setLength(0);
            }
            line.append(piece);
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }

    private static List<String> pieces(String cell) {
        List<String> pieces = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < cell.length(); i++) {
            if (cell.charAt(i) == ',' || cell.charAt(i) == ' ') {
                addWord(pieces, cell.substring(from, i + 1));
                from = i + 1;
            }
        }
        addWord(pieces, cell.substring(from));
        return pieces;
    }

    /** One long table name, which every TiDB has, must not turn a whole table into blocks. */
    private static void addWord(List<String> pieces, String word) {
        if (word.length() > LONG_NAME_CHARS && TABLE_NAME.matcher(word).lookingAt()) {
            pieces.addAll(List.of(word.split("(?<=[_.])", -1)));
        } else {
            pieces.add(word);
        }
    }
}
