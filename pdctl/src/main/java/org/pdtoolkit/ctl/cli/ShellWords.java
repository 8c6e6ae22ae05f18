package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Splits a line into words like a POSIX shell. Supports quotes and backslashes, but no expansion.
 * An instance scans one command, which may span several lines.
 */
public final class ShellWords {
    private final List<String> words = new ArrayList<>();

    // The current word, or null between words.
    private StringBuilder word;
    private char quote;
    private boolean afterBackslash;
    private boolean inComment;

    ShellWords() {}

    /**
     * Splits a line into words. A {@code #} at the start of a word begins a comment.
     *
     * @throws CtlException if a quote is not closed or the line ends in a backslash
     */
    public static String[] split(String line) {
        ShellWords scanner = new ShellWords();
        for (int i = 0; i < line.length(); i++) {
            scanner.accept(line.charAt(i));
        }
        if (scanner.quote != 0) {
            throw open("the quote " + scanner.quote + " is never closed");
        }
        if (scanner.afterBackslash) {
            throw open("the line ends in a backslash");
        }
        scanner.endWord();
        return scanner.words.toArray(new String[0]);
    }

    /** Splits pasted text into commands at newlines, except newlines that are quoted or escaped. */
    public static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        ShellWords scanner = new ShellWords();
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            if (scanner.accept(text.charAt(i))) {
                lines.add(text.substring(from, i));
                from = i + 1;
            }
        }
        lines.add(text.substring(from));
        return lines;
    }

    /** Returns the index of the first {@code |} or {@code >} that is not quoted, or -1. */
    public static int operator(String line) {
        ShellWords scanner = new ShellWords();
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            boolean literal = scanner.quote != 0 || scanner.afterBackslash || scanner.inComment;
            if (!literal && (c == '|' || c == '>')) {
                return i;
            }
            scanner.accept(c);
        }
        return -1;
    }

    /** Returns a line without the unquoted semicolon with which users of SQL end a command. */
    public static String withoutFinalSemicolon(String line) {
        ShellWords scanner = new ShellWords();
        int semicolon = -1;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            boolean literal = scanner.quote != 0 || scanner.afterBackslash;
            scanner.accept(c);
            if (!scanner.inComment && (literal || !Character.isWhitespace(c))) {
                semicolon = c == ';' && !literal ? i : -1;
            }
        }
        return semicolon < 0 ? line : line.substring(0, semicolon);
    }

    /** Scans the next character. Returns true if it is the newline that ends the command. */
    boolean accept(char c) {
        if (inComment) {
            inComment = c != '\n';
            return c == '\n';
        }
        if (afterBackslash) {
            afterBackslash = false;
            acceptEscaped(c);
        } else if (c == '\\' && quote != '\'') {
            afterBackslash = true;
        } else if (quote != 0 && c == quote) {
            quote = 0;
        } else if (quote != 0) {
            word.append(c);
        } else if (c == '\'' || c == '"') {
            quote = c;
            beginWord();
        } else if (c == '#' && word == null) {
            inComment = true;
        } else if (c == ' ' || c == '\t' || c == '\r' || c == '\n') {
            endWord();
            return c == '\n';
        } else {
            beginWord().append(c);
        }
        return false;
    }

    /** Returns whether the text so far has only blanks and comments. */
    boolean isEmpty() {
        return words.isEmpty() && word == null && !afterBackslash;
    }

    private void acceptEscaped(char c) {
        // A backslash and a newline are both removed, so they neither begin nor end a word.
        if (c == '\n') {
            return;
        }
        if (quote != 0 && "\"\\$`".indexOf(c) < 0) {
            word.append('\\');
        }
        beginWord().append(c);
    }

    private StringBuilder beginWord() {
        word = word == null ? new StringBuilder() : word;
        return word;
    }

    private void endWord() {
        if (word != null) {
            words.add(word.toString());
            word = null;
        }
    }

    private static CtlException open(String what) {
        return CtlException.usage(
                what, "to use the character literally, escape it with a backslash");
    }
}
