package org.pdtoolkit.ctl.render;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.utils.WCWidth;

/**
 * Sanitizes server-supplied text for a terminal. Control characters are escaped, because they could
 * move the cursor, change the window title or reorder the line.
 */
public final class SafeText {
    private static final int ASCII_END = 0x80;

    private SafeText() {}

    /** Escapes all control characters except newlines and tabs. */
    public static String lines(String text) {
        return escaped(text, true);
    }

    /** Escapes all control characters, including newlines and tabs. */
    public static String oneLine(String text) {
        return escaped(text, false);
    }

    /** Returns whether the text has no control characters, newlines or tabs. */
    public static boolean isPrintable(String text) {
        return oneLine(text).length() == text.length();
    }

    private static String escaped(String text, boolean keepLayout) {
        StringBuilder safe = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c <= '~' || !isControl(c) || keepLayout && (c == '\n' || c == '\t')) {
                if (safe != null) {
                    safe.append(c);
                }
                continue;
            }
            if (safe == null) {
                safe = new StringBuilder(text.length() + 16).append(text, 0, i);
            }
            String hex = Integer.toHexString(c);
            safe.append("\\u").append("0".repeat(4 - hex.length())).append(hex);
        }
        return safe == null ? text : safe.toString();
    }

    /** Returns true for C0, C1, DEL, Unicode line separators and bidirectional controls. */
    private static boolean isControl(char c) {
        return c < 0x20
                || c >= 0x7f && c < 0xa0
                || c >= 0x202a && c <= 0x202e
                || c >= 0x2066 && c <= 0x2069
                || c == 0x2028
                || c == 0x2029
                || c == 0x200e
                || c == 0x200f;
    }

    /** Escapes all non-ASCII characters, for a terminal without Unicode support. */
    static String ascii(String text) {
        StringBuilder plain = null;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ASCII_END && plain == null) {
                plain = new StringBuilder(text.length() + 16).append(text, 0, i);
            }
            if (plain != null) {
                plain.append(c < ASCII_END ? String.valueOf(c) : String.format("\\u%04x", (int) c));
            }
        }
        return plain == null ? text : plain.toString();
    }

    /** Returns the display width of a line. East Asian wide characters take two columns. */
    public static int width(String line) {
        int width = 0;
        for (int i = 0; i < line.length(); ) {
            int c = line.codePointAt(i);
            i += Character.charCount(c);
            width += width(c);
        }
        return width;
    }

    private static int width(int c) {
        // Load JLine's width table only for non-ASCII characters.
        return c < ASCII_END ? 1 : Math.max(0, WCWidth.wcwidth(c));
    }

    /** Truncates a line to the given display width. */
    public static String cut(String line, int columns) {
        int width = 0;
        for (int i = 0; i < line.length(); ) {
            int c = line.codePointAt(i);
            width += width(c);
            if (width > columns) {
                return line.substring(0, i);
            }
            i += Character.charCount(c);
        }
        return line;
    }

    /**
     * Pads or truncates a line to exactly this width, ending in a space. A {@code ~} marks
     * truncation.
     */
    public static String cell(String line, int columns) {
        String shown = width(line) < columns ? line : cut(line, columns - 2) + "~";
        return shown + " ".repeat(Math.max(0, columns - width(shown)));
    }

    /**
     * Truncates a line that is too wide, and marks the cut with a {@code ~}, so that the rest of an
     * address or a number is not taken for the whole. Colours take no room and are kept.
     */
    public static String fitted(String line, int columns) {
        if (columns <= 0 || width(Styles.ANY.matcher(line).replaceAll("")) <= columns) {
            return line;
        }
        StringBuilder kept = new StringBuilder();
        int room = columns - 1;
        Matcher style = Styles.ANY.matcher(line);
        for (int from = 0; from < line.length(); ) {
            boolean styled = style.find(from);
            String part = line.substring(from, styled ? style.start() : line.length());
            if (room >= 0) {
                kept.append(width(part) > room ? cut(part, room) + "~" : part);
            }
            room -= width(part);
            kept.append(styled ? style.group() : "");
            from = styled ? style.end() : line.length();
        }
        return kept.toString();
    }

    /** Compiles the pattern on first use, because every command loads the outer class. */
    private static final class Styles {
        static final Pattern ANY = Pattern.compile("\033\\[[\\d;]*m");
    }
}
