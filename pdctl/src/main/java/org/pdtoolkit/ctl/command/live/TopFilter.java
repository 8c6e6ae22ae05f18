package org.pdtoolkit.ctl.command.live;

import java.util.List;
import java.util.Locale;

/**
 * A filter for the rows of {@code top}. Each word must match: a number the start of the id, and any
 * other word a part of the row's text, in any case.
 */
record TopFilter(String text, List<String> words) {
    static final TopFilter NONE = of("");

    static TopFilter of(String typed) {
        String text = typed.strip();
        String[] words = text.toLowerCase(Locale.ROOT).split(" +", -1);
        return new TopFilter(text, text.isEmpty() ? List.of() : List.of(words));
    }

    boolean isEmpty() {
        return words.isEmpty();
    }

    boolean matches(String id, String row) {
        String lower = row.toLowerCase(Locale.ROOT);
        return words.stream()
                .allMatch(word ->
                        word.chars().allMatch(Character::isDigit)
                                ? id.startsWith(word)
                                : lower.contains(word));
    }
}
