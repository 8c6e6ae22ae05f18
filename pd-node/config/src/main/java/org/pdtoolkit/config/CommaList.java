package org.pdtoolkit.config;

import java.util.Arrays;
import java.util.List;

/** Splits comma-separated lists, tolerating whitespace around items and extra commas. */
final class CommaList {
    private CommaList() {}

    /**
     * Returns the non-blank items. If there are none, returns a list that holds one empty string.
     */
    static List<String> items(String text) {
        List<String> items =
                Arrays.stream(text.split(","))
                        .map(String::strip)
                        .filter(i -> !i.isEmpty())
                        .toList();
        return items.isEmpty() ? List.of("") : items;
    }
}
