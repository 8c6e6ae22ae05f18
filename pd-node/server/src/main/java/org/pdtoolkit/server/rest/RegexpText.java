package org.pdtoolkit.server.rest;

import java.util.regex.PatternSyntaxException;

/** Says what is wrong with a regular expression in the words of Go's package regexp. */
public final class RegexpText {
    private RegexpText() {}

    public static String of(String regex, PatternSyntaxException problem) {
        String reason = problem.getDescription();
        if (reason.startsWith("Unclosed character class")) {
            return "missing closing ]: `" + regex.substring(regex.indexOf('[')) + "`";
        }
        if (reason.startsWith("Unclosed group")) {
            return "missing closing ): `" + regex + "`";
        }
        if (reason.startsWith("Dangling meta character")) {
            return "missing argument to repetition operator: `"
                    + regex.charAt(Math.min(problem.getIndex(), regex.length() - 1))
                    + "`";
        }
        return reason + ": `" + regex + "`";
    }
}
