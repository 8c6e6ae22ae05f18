package org.pdtoolkit.ctl.tidb;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between SQL's string literals and the bytes in a key. Under a collation that is not
 * binary, a key holds only a sort key, from which the text cannot be restored.
 */
final class SqlStrings {
    static final String SORT_KEY = "sortkey:";

    private static final Pattern HEX = Pattern.compile("0x(?:\\p{XDigit}{2})*+");
    private static final Pattern ESCAPE =
            Pattern.compile("''?|\\\\(?:u\\p{XDigit}{4}|.)?", Pattern.DOTALL);
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
    private static final Set<String> IGNORE_TRAILING_SPACES =
            Set.of("ascii_bin", "latin1_bin", "utf8_bin", "utf8mb4_bin");
    private static final Set<String> VERBATIM = Set.of("", "binary", "utf8mb4_0900_bin");

    private SqlStrings() {}

    private static boolean keepsText(String collation) {
        return VERBATIM.contains(collation) || IGNORE_TRAILING_SPACES.contains(collation);
    }

    /** Returns whether the sort key is UTF-16: the text in upper case and without accents. */
    private static boolean hasReadableSortKey(String collation) {
        return collation.endsWith("_general_ci");
    }

    static String format(byte[] value, String collation) {
        if (keepsText(collation)) {
            return literal(value, StandardCharsets.UTF_8);
        }
        return SORT_KEY
                + (hasReadableSortKey(collation)
                        ? literal(value, StandardCharsets.UTF_16BE)
                        : hex(value));
    }

    private static String literal(byte[] value, Charset charset) {
        String text = new String(value, charset);
        return Arrays.equals(text.getBytes(charset), value) && !UNPRINTABLE.matcher(text).find()
                ? quote(text)
                : hex(value);
    }

    private static String hex(byte[] value) {
        return "0x" + HexFormat.of().withUpperCase().formatHex(value);
    }

    /** Returns the bytes that TiDB puts into a key for a literal. */
    static byte[] parse(String text, KeyColumn column) {
        String collation = column.collation();
        if (!keepsText(collation)) {
            KeyColumn.require(
                    text.startsWith(SORT_KEY + "0x")
                            || (text.startsWith(SORT_KEY) && hasReadableSortKey(collation)),
                    "under the collation "
                            + collation
                            + ", a key holds a sort key instead of the text; write "
                            + SORT_KEY
                            + "0x and the result of SELECT HEX(WEIGHT_STRING("
                            + SqlName.quote(column.name())
                            + "))");
            return bytes(text.substring(SORT_KEY.length()), StandardCharsets.UTF_16BE);
        }
        byte[] value = bytes(text, StandardCharsets.UTF_8);
        value = Arrays.copyOf(value, Math.max(value.length, column.paddedLength()));
        int end = 0;
        for (int characters = 0; end < value.length; end++) {
            boolean continuation = !collation.equals("binary") && (value[end] & 0xc0) == 0x80;
            if (!continuation && ++characters > column.prefix() && column.prefix() > 0) {
                break;
            }
        }
        while (IGNORE_TRAILING_SPACES.contains(collation) && end > 0 && value[end - 1] == ' ') {
            end--;
        }
        return Arrays.copyOf(value, end);
    }

    private static byte[] bytes(String literal, Charset charset) {
        return HEX.matcher(literal).matches()
                ? HexFormat.of().parseHex(literal.substring(2))
                : unquote(literal).getBytes(charset);
    }

    static String quote(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** Parses a literal, also with the Unicode escapes that pdctl prints on an ASCII terminal. */
    static String unquote(String literal) {
        KeyColumn.require(
                literal.length() > 1 && literal.startsWith("'") && literal.endsWith("'"),
                "expected a value in single quotes");
        KeyColumn.require(
                literal.indexOf(0xfffd) < 0,
                "the text is not valid in this locale; use a UTF-8 locale");
        return ESCAPE.matcher(literal.substring(1, literal.length() - 1))
                .replaceAll(found -> Matcher.quoteReplacement(unescape(found.group())));
    }

    private static String unescape(String escape) {
        if (escape.length() > 2 && escape.charAt(1) == 'u') {
            return Character.toString(Integer.parseInt(escape.substring(2), 16));
        }
        int known = escape.length() == 2 ? "'\"\\nrt".indexOf(escape.charAt(1)) : -1;
        KeyColumn.require(
                known >= 0,
                "unexpected " + escape + " in the text; write bytes in hex, such as 0x00FF");
        return "'\"\\\n\r\t".substring(known, known + 1);
    }
}
