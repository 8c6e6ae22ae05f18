package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Splits a line into words like a POSIX shell. Supports quotes and backslashes, but no expansion.
 */
public final class ShellWords {
    private ShellWords() {}

    /**
     * Splits a line into words. A {@code #} at the start of a word begins a comment.
     *
     * @throws CtlException if a quote is not closed or the line ends in a backslash
     */
    public static String[] split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = null;
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else if (c == '\\'
                        && quote == '"'
                        && i + 1 < line.length()
                        && "\"\\$`".indexOf(line.charAt(i + 1)) >= 0) {
                    word.append(line.charAt(++i));
                } else {
                    word.append(c);
                }
                continue;
            }
            if (c == '#' && word == null) {
                break;
            }
            if (c == ' ' || c == '\t' || c == '\r') {
                if (word != null) {
                    words.add(word.toString());
                    word = null;
                }
                continue;
            }
            word = word == null ? new StringBuilder() : word;
            if (c == '\'' || c == '"') {
                quote = c;
            } else if (c == '\\') {
                if (++i == line.length()) {
                    throw open("the line ends in a backslash");
                }
                if (line.charAt(i) != '\n') {
                    word.append(line.charAt(i));
                }
            } else {
                word.append(c);
            }
        }
        if (quote != 0) {
            throw open("the quote " + quote + " is never closed");
        }
        if (word != null) {
            words.add(word.toString());
        }
        return words.toArray(new String[0]);
    }

    /** Splits pasted text into commands at newlines, except newlines that are quoted or escaped. */
    public static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        char quote = 0;
        boolean comment = false;
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n' && quote == 0) {
                lines.add(text.substring(from, i));
                from = i + 1;
                comment = false;
            } else if (comment) {
                continue;
            } else if (c == '\\' && quote != '\'') {
                i++;
            } else if (quote != 0) {
                quote = c == quote ? 0 : quote;
            } else if (c == '\'' || c == '"') {
                quote = c;
            } else if (c == '#' && (i == from || " \t".indexOf(text.charAt(i - 1)) >= 0)) {
                comment = true;
            }
        }
        lines.add(text.substring(from));
        return lines;
    }

    private static CtlException open(String what) {
        return CtlException.usage(
                what, "to use the character literally, escape it with a backslash");
    }
}
