package org.pdtoolkit.config;

import java.util.Arrays;
import java.util.List;

/** Lists as people and scripts write them: blanks and line breaks around items, stray commas. */
final class ListText {
    private ListText() {}

    /** What stands between the commas; at least one item, which is empty if there is nothing. */
    static List<String> items(String text) {
        List<String> items =
                Arrays.stream(text.split(","))
                        .map(String::strip)
                        .filter(i -> !i.isEmpty())
                        .toList();
        return items.isEmpty() ? List.of("") : items;
    }
}
