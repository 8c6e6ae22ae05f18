package org.pdtoolkit.pdapi.http;

import java.util.HexFormat;
import org.pdtoolkit.wire.ApiException;

/**
 * Estimates the compiled size of a regular expression, so that an expensive one can be rejected
 * before it is compiled. RE2/J expands counted repetitions, so {@code ((a{1000}){1000}){1000}}
 * would fill the heap. It also recurses into nested groups, copies a table for each Unicode class,
 * and folds the case of a range character by character.
 *
 * <p>The syntax is not checked here: RE2/J rejects an invalid expression before it expands any
 * repetition.
 */
final class PatternSize {
    static final int DEPTH_MAX = 100;

    /** The cap on computed sizes, which prevents overflow. */
    private static final long SATURATED = Integer.MAX_VALUE;

    private static final int UNICODE_CLASS_SIZE = 100;
    private static final int FOLDED_CHARACTERS_PER_ELEMENT = 32;

    /**
     * The first code point in a range of old Cyrillic letter variants. A case-insensitive pattern
     * must not contain these letters, because RE2/J 1.8 loops forever when it folds their case.
     */
    private static final int UNFOLDABLE_FIRST = 0x1C80;

    private static final int UNFOLDABLE_LAST = 0x1C88;

    /**
     * The value returned instead of a code point for an escape that stands for a whole character
     * class, such as {@code \d}.
     */
    private static final int CLASS = -1;

    private final String regex;
    private int at;

    /**
     * Whether the case-insensitive flag {@code (?i)} has occurred so far. It is assumed to apply to
     * the rest of the expression.
     */
    private boolean foldsCase;

    /**
     * The estimated cost of compiling all character classes in the expression. It is kept apart
     * from the size of the other operands, because a repetition such as {@code [a-z]{100}} compiles
     * its class only once.
     */
    private long classes;

    private PatternSize(String regex) {
        this.regex = regex;
    }

    /**
     * Returns the estimated size of a regular expression: the number of characters, classes, groups
     * and operators after expanding counted repetitions such as {@code a{100}}. A large character
     * class counts as several elements.
     *
     * @throws ApiException if groups nest deeper than {@link #DEPTH_MAX}, or if the expression is
     *     case-insensitive and contains a letter that RE2/J cannot case-fold
     */
    static long of(String regex) {
        PatternSize size = new PatternSize(regex);
        return size.sequence(0) + size.classes;
    }

    /**
     * Parses up to the parenthesis that closes the current group, and returns the size of that
     * part.
     */
    private long sequence(int depth) {
        if (depth > DEPTH_MAX) {
            throw RequestPattern.refusal(
                    "expression nests too deeply: expected at most %d levels", DEPTH_MAX);
        }
        long before = 0;
        // The size of the last operand, which a following repetition operator would multiply.
        long last = 0;
        while (at < regex.length()) {
            char next = regex.charAt(at++);
            if (next == ')' && depth > 0) {
                break;
            }
            long count = next == '{' ? count() : 0;
            if (count > 0) {
                last = Math.min(SATURATED, (last + 1) * count);
            } else if (next == '*' || next == '+' || next == '?') {
                last++;
            } else if (!skipEmpty(next)) {
                before = Math.min(SATURATED, before + last);
                last = next == '(' ? sequence(depth + 1) + 1 : atom(next);
            }
        }
        return before + last;
    }

    /**
     * Skips {@code (?flags)} or an empty {@code \Q\E}, and returns whether one was found. Neither
     * is an operand: a repetition after them applies to the operand before them.
     */
    private boolean skipEmpty(char first) {
        int end = at;
        if (first == '(' && regex.startsWith("?", at)) {
            end = skip(at + 1, "imsU-");
            foldsCase |= regex.substring(at, end).contains("i");
            end = regex.startsWith(")", end) ? end + 1 : at;
        } else if (first == '\\' && regex.startsWith("Q\\E", at)) {
            end = at + 3;
        }
        boolean empty = end > at;
        at = end;
        return empty;
    }

    /**
     * Parses the rest of {@code {n}}, {@code {n,}} or {@code {n,m}} and returns the largest count,
     * or 0 if the brace is a literal character.
     */
    private long count() {
        int end = skip(at, "0123456789,");
        if (end == at || !regex.startsWith("}", end)) {
            return 0;
        }
        long largest = 1;
        long number = 0;
        for (; at <= end; at++) {
            char digit = regex.charAt(at);
            number = Character.isDigit(digit) ? Math.min(SATURATED, number * 10 + digit - '0') : 0;
            largest = Math.max(largest, number);
        }
        return largest;
    }

    private int skip(int from, String characters) {
        int end = from;
        while (end < regex.length() && characters.indexOf(regex.charAt(end)) >= 0) {
            end++;
        }
        return end;
    }

    private long atom(char first) {
        int start = at;
        if (first == '[') {
            skipClass();
        } else if (first == '\\' && regex.startsWith("Q", at)) {
            skipPast("\\E");
            regex.substring(start, at).chars().forEach(quoted -> fold(quoted, quoted));
            return at - start;
        } else {
            at--;
            int literal = character();
            fold(literal, literal);
        }
        return 1;
    }

    private void skipClass() {
        at += regex.startsWith("^", at) ? 1 : 0;
        // A closing bracket in the first position is a literal.
        for (boolean first = true; at < regex.length(); first = false) {
            if (regex.charAt(at) == ']' && !first) {
                at++;
                return;
            }
            if (regex.startsWith("[:", at) && regex.indexOf(":]", at) >= 0) {
                skipPast(":]");
                continue;
            }
            int low = character();
            boolean range =
                    low != CLASS && regex.startsWith("-", at) && !regex.startsWith("-]", at);
            at += range ? 1 : 0;
            fold(low, range ? character() : low);
        }
    }

    private void fold(int low, int high) {
        if (foldsCase && low <= UNFOLDABLE_LAST && high >= UNFOLDABLE_FIRST) {
            throw RequestPattern.refusal(
                    "case-insensitive matching of U+%04X to U+%04X is not supported:"
                            + " remove them from the expression",
                    UNFOLDABLE_FIRST, UNFOLDABLE_LAST);
        }
        classes += foldsCase ? Math.max(0, high - low) / FOLDED_CHARACTERS_PER_ELEMENT : 0;
    }

    /**
     * Reads a character or an escape sequence, and returns its code point, or {@link #CLASS} for a
     * class such as {@code \d}. Returns 0 for short escapes such as {@code \n}; their code points
     * are low, so 0 is close enough for the size estimate.
     */
    private int character() {
        int first = next();
        if (first != '\\') {
            return first;
        }
        int kind = next();
        int start = at;
        if (kind == 'p' || kind == 'P') {
            classes += UNICODE_CLASS_SIZE;
            if (next() == '{') {
                skipPast("}");
            }
        } else if (kind == 'x' && !regex.startsWith("{", at)) {
            at = Math.min(at + 2, regex.length());
        } else if (kind >= '0' && kind <= '7') {
            at = Math.min(at + 2, skip(at, "01234567"));
        } else if (kind == 'x') {
            skipPast("}");
            return regex.substring(start, at)
                    .chars()
                    .filter(HexFormat::isHexDigit)
                    .map(HexFormat::fromHexDigit)
                    .reduce(
                            0,
                            (sum, digit) -> Math.min(16 * sum + digit, Character.MAX_CODE_POINT));
        }
        if ("dDsSwWpP".indexOf(kind) >= 0) {
            return CLASS;
        }
        return kind < 128 ? 0 : kind;
    }

    /** Returns the next code point; 0 at the end. */
    private int next() {
        int next = at < regex.length() ? regex.codePointAt(at) : 0;
        at = Math.min(at + Character.charCount(next), regex.length());
        return next;
    }

    private void skipPast(String end) {
        int found = regex.indexOf(end, at);
        at = found < 0 ? regex.length() : found + end.length();
    }
}
