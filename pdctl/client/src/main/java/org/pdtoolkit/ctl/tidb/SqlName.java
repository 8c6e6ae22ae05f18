package org.pdtoolkit.ctl.tidb;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a database or table as a user types it: {@code shop} or {@code shop.orders}. A part
 * may be in backticks, as in SQL; only a database with a dot needs them.
 *
 * @param table empty for a database
 */
public record SqlName(String database, String table) {
    static final String QUOTED = "`(?:[^`]|``)++`";
    private static final Pattern NAME =
            Pattern.compile("(" + QUOTED + "|[^.]*+)(?:\\.(.*+))?", Pattern.DOTALL);
    private static final Pattern ID = Pattern.compile("t?(\\d{1,18})(?: \\(dropped\\))?");

    public static SqlName parse(String text) {
        Matcher parts = NAME.matcher(text);
        return parts.matches()
                ? new SqlName(
                        unquote(parts.group(1)),
                        parts.group(2) == null ? "" : unquote(parts.group(2)))
                : new SqlName(text, "");
    }

    /** Returns the id in {@code t45} or {@code 45}, or {@link TableKeys#NO_TABLE}. */
    public static long id(String text) {
        Matcher id = ID.matcher(text);
        return id.matches() ? Long.parseLong(id.group(1)) : TableKeys.NO_TABLE;
    }

    static String unquote(String part) {
        return part.matches(QUOTED)
                ? part.substring(1, part.length() - 1).replace("``", "`")
                : part;
    }

    /** Puts a name in backticks unless it has only letters, digits, {@code _} and {@code $}. */
    public static String quote(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!Character.isLetterOrDigit(c) && c != '_' && c != '$') {
                return "`" + name.replace("`", "``") + "`";
            }
        }
        return name;
    }
}
