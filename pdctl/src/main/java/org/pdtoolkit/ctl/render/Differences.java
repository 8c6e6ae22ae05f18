package org.pdtoolkit.ctl.render;

/** Highlights what changed between two runs of {@code watch}. */
public final class Differences {
    private Differences() {}

    /**
     * Returns the new text, highlighting each word that differs from the word at the same position
     * in the old text.
     */
    public static String marked(String before, String now, Colors paint) {
        String[] old = before.split("\n", -1);
        String[] lines = now.split("\n", -1);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lines.length; i++) {
            text.append(i == 0 ? "" : "\n");
            mark(text, i < old.length ? old[i] : "", lines[i], paint);
        }
        return text.toString();
    }

    private static void mark(StringBuilder text, String before, String line, Colors paint) {
        int from = 0;
        while (from < line.length()) {
            boolean blank = line.charAt(from) == ' ';
            int until = from + 1;
            while (until < line.length() && (line.charAt(until) == ' ') == blank) {
                until++;
            }
            String word = line.substring(from, until);
            // Also compare where the word ends, so that a change from "100" to "10" is highlighted.
            boolean same =
                    before.startsWith(word, from)
                            && (until >= before.length() || before.charAt(until) == ' ' || blank);
            text.append(blank || same ? word : paint.as(Colors.Style.CHANGED, word));
            from = until;
        }
    }
}
