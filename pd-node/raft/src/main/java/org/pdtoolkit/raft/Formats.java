package org.pdtoolkit.raft;

import java.util.Locale;

/** String formatting for logs and errors. */
final class Formats {
    private Formats() {}

    /** Like {@link String#format}, but independent of the locale. */
    static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }

    /** Formats an id in hexadecimal, as etcd does in logs. */
    static String hex(long id) {
        return Long.toHexString(id);
    }

    /** Formats bytes as a double-quoted string, escaping all but printable ASCII. */
    static String quoted(byte[] data) {
        StringBuilder text = new StringBuilder(data.length + 2).append('"');
        for (byte each : data) {
            switch (each) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (each >= 0x20 && each < 0x7f) {
                        text.append((char) each);
                    } else {
                        text.append("\\x").append(Character.forDigit((each >> 4) & 0xf, 16));
                        text.append(Character.forDigit(each & 0xf, 16));
                    }
                }
            }
        }
        return text.append('"').toString();
    }
}
