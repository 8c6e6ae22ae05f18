package org.pdtoolkit.wire;

/** Quotes strings like Go's {@code strconv.Quote}. */
public final class GoQuote {
    private static final int PRINTABLE_FIRST = 0x20;
    private static final int ASCII_LAST = 0x7e;
    private static final int TWO_BYTES_LAST = 0xffff;

    private GoQuote() {}

    /** Quotes like {@code %q}, which leaves printable characters unescaped. */
    public static String of(String text) {
        return quoted(text, false);
    }

    /** Quotes like {@code %+q}, which escapes all non-ASCII characters. */
    public static String ascii(String text) {
        return quoted(text, true);
    }

    private static String quoted(String text, boolean ascii) {
        StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
        text.codePoints().forEach(c -> append(quoted, c, ascii));
        return quoted.append('"').toString();
    }

    private static void append(StringBuilder quoted, int c, boolean ascii) {
        switch (c) {
            case 0x07 -> quoted.append("\\a");
            case '\b' -> quoted.append("\\b");
            case '\f' -> quoted.append("\\f");
            case '\n' -> quoted.append("\\n");
            case '\r' -> quoted.append("\\r");
            case '\t' -> quoted.append("\\t");
            case 0x0b -> quoted.append("\\v");
            case '"' -> quoted.append("\\\"");
            case '\\' -> quoted.append("\\\\");
            default -> {
                if (c >= PRINTABLE_FIRST && c <= ASCII_LAST || !ascii && printable(c)) {
                    quoted.appendCodePoint(c);
                } else {
                    quoted.append(escape(c));
                }
            }
        }
    }

    private static boolean printable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SPACE_SEPARATOR ->
                    false;
            default -> true;
        };
    }

    private static String escape(int c) {
        if (c < PRINTABLE_FIRST || c == ASCII_LAST + 1) {
            return String.format("\\x%02x", c);
        }
        return String.format(c <= TWO_BYTES_LAST ? "\\u%04x" : "\\U%08x", c);
    }
}
