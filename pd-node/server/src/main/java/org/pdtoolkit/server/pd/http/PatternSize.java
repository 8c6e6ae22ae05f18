package org.pdtoolkit.server.pd.http;

import org.pdtoolkit.server.errors.Refusal;

/**
 * Measures a regular expression before it is compiled. RE2/J expands counted repetitions, so {@code
 * ((a{1000}){1000}){1000}} would fill the heap, and it recurses into nested groups.
 *
 * <p>The syntax is not checked here: RE2/J rejects an invalid expression before it expands any.
 */
final class PatternSize {
    static final int DEPTH_MAX = 100;

    /** Sizes stop growing here, so that they cannot overflow. */
    private static final long SATURATED = Integer.MAX_VALUE;

    private final String regex;
    private int at;

    private PatternSize(String regex) {
        this.regex = regex;
    }

    /**
     * Returns the number of characters, classes, groups and operators with all counted repetitions
     * written out.
     *
     * @throws Refusal if groups nest deeper than {@link #DEPTH_MAX}
     */
    static long of(String regex) {
        return new PatternSize(regex).sequence(0);
    }

    /** Reads up to the parenthesis that closes the current group. */
    private long sequence(int depth) {
        if (depth > DEPTH_MAX) {
            throw RequestPattern.refusal(
                    "expression nests too deeply: expected at most %d levels", DEPTH_MAX);
        }
        long before = 0;
        // The operand that a repetition at this point would repeat.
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

    /** Skips {@code (?flags)} or an empty quotation: a repetition applies to what precedes them. */
    private boolean skipEmpty(char first) {
        int end = at;
        if (first == '(' && regex.startsWith("?", at)) {
            end = skip(at + 1, "imsU-");
            end = regex.startsWith(")", end) ? end + 1 : at;
        } else if (first == '\\' && regex.startsWith("Q\\E", at)) {
            end = at + 3;
        }
        boolean empty = end > at;
        at = end;
        return empty;
    }

    /** Reads the rest of {@code {n}}, {@code {n,}} or {@code {n,m}}; 0 if the brace is literal. */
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
            return at - start;
        } else if (first == '\\') {
            skipEscape();
        }
        return 1;
    }

    private void skipClass() {
        at += regex.startsWith("^", at) ? 1 : 0;
        // A bracket in first place is literal, and so is one that ends a range.
        for (boolean first = true; at < regex.length(); first = false) {
            if (regex.charAt(at) == ']' && !first) {
                at++;
                return;
            }
            if (regex.startsWith("[:", at) && regex.indexOf(":]", at) >= 0) {
                skipPast(":]");
            } else if (skipMember() && regex.startsWith("-", at) && !regex.startsWith("-]", at)) {
                at++;
                skipMember();
            }
        }
    }

    /** Skips a character or an escape in a class, and returns whether a range can start with it. */
    private boolean skipMember() {
        if (at >= regex.length() || regex.charAt(at++) != '\\') {
            return true;
        }
        boolean isClass = at < regex.length() && "dDsSwWpP".indexOf(regex.charAt(at)) >= 0;
        skipEscape();
        return !isClass;
    }

    private void skipEscape() {
        boolean named = regex.startsWith("p", at) || regex.startsWith("P", at);
        if ((named || regex.startsWith("x", at)) && regex.startsWith("{", at + 1)) {
            skipPast("}");
        } else {
            at += named ? 2 : 1;
        }
    }

    private void skipPast(String end) {
        int found = regex.indexOf(end, at);
        at = found < 0 ? regex.length() : found + end.length();
    }
}
