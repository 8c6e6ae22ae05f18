package org.pdtoolkit.ctl.command.debug;

import java.util.HexFormat;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.units.Secrets;

/**
 * Finds region keys in free text, by their form or by the words before them. A key need not be a
 * boundary of a current region. Hex keys are replaced, and keys in other encodings are hidden.
 */
final class KeyMentions {
    private static final int LONG_HEX_DIGITS = 18;
    private static final String HEX = "(?:[0-9A-Fa-f]{2})++";
    private static final Pattern HEX_WORD = Pattern.compile("\\b" + HEX + "\\b");

    /** Matches {@code start_key:"}, {@code key=} and the like. */
    private static final String NAME =
            "(?i:(?:(?:start|end|split)[-_ ]?|(?<![\\w-]))key(?:-hex)?)\\\\*\"? ?[:=] ?\\\\*[\"']?";

    /** Precedes the arguments of a scheduler in logged settings, unless it has none. */
    private static final String ARGUMENTS =
            "\\bargs(?:-payload)?\\\\*\":(?!null|\\[]|\\\\*\"\\\\*\")";

    private static final Pattern MENTION =
            Pattern.compile(
                    String.join(
                            "|",
                            NAME + "(?<named>(?:" + HEX + ")?)(?=\\\\*[\"']|[\\s,\\]})]|$)",
                            "(?<other>" + NAME + "|" + ARGUMENTS + ")(?s:.+)",
                            // Such as: keys [61 62], range {61, 62}, the first from '61' to '62'.
                            "(?:(?<![\\w-])(?:keys?(?![:=] ?\\d)|range|first from)\\b|(?=\\[\\w*+,"
                                    + " \\w*+\\)))(?<list>(?:[ :=,.\\[\\]{}()\"'\\\\]|\\bto\\b|\\b"
                                    + HEX
                                    + "\\b)++)",
                            // Ids and timestamps have up to 20 decimal digits.
                            "(?<![0-9A-Fa-f])(?!\\d{1,20}(?![0-9A-Fa-f]))"
                                    + "(?<long>[0-9A-Fa-f]{"
                                    + LONG_HEX_DIGITS
                                    + ",}+)",
                            // A word with escaped bytes, and data marked by redact-info-log.
                            "(?<!\\S)\\S*?(?:\\\\[0-3][0-7]{2}|\\\\x\\p{XDigit}{2}|\\\\u00"
                                    + "|%\\p{XDigit}{2}|\uFFFD)\\S*+",
                            "‹(?s:.*)"));

    private KeyMentions() {}

    /** Returns whether a string is a key in hex, which may be empty. */
    static boolean isHex(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!HexFormat.isHexDigit(text.charAt(i))) {
                return false;
            }
        }
        return text.length() % 2 == 0;
    }

    /**
     * Returns the text without its keys.
     *
     * @param keys returns the replacement of a hex key
     */
    static String replace(String text, UnaryOperator<String> keys) {
        if (!mayHaveKey(text)) {
            return text;
        }
        Matcher found = MENTION.matcher(text);
        StringBuilder result = new StringBuilder();
        int copied = 0;
        while (found.find()) {
            result.append(text, copied, found.start());
            copied = found.end();
            if (found.group("named") != null) {
                result.append(text, found.start(), found.start("named"));
                result.append(keys.apply(found.group("named")));
            } else if (found.group("list") != null) {
                result.append(text, found.start(), found.start("list"));
                result.append(
                        HEX_WORD.matcher(found.group("list"))
                                .replaceAll(key -> keys.apply(key.group())));
            } else if (found.group("long") != null && isHex(found.group())) {
                result.append(keys.apply(found.group()));
            } else {
                result.append(Objects.requireNonNullElse(found.group("other"), ""));
                result.append(Secrets.HIDDEN);
            }
        }
        return result.append(text, copied, text.length()).toString();
    }

    /** A quick check that passes every string in which {@link #MENTION} can match. */
    private static boolean mayHaveKey(String text) {
        int digits = 0;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            digits = HexFormat.isHexDigit(next) ? digits + 1 : 0;
            if (digits == LONG_HEX_DIGITS
                    || next == '\\'
                    || next == '%'
                    || next == '['
                    || next > '~'
                    || (next == 'k' || next == 'K') && text.regionMatches(true, i, "key", 0, 3)) {
                return true;
            }
        }
        return text.contains("range") || text.contains("first from");
    }
}
