package org.pdtoolkit.config;

import java.util.Collection;
import org.apache.commons.text.similarity.LevenshteinDistance;

/** Builds the "did you mean" hint for a misspelled name. */
public final class Suggestion {
    private Suggestion() {}

    /**
     * Returns a clause such as {@code ; did you mean "data-dir"?}, or an empty string if no known
     * name is close. The maximum edit distance is a third of the name's length, but at least 2.
     */
    public static String of(String unknown, Collection<String> known) {
        int limit = Math.max(2, unknown.length() / 3);
        LevenshteinDistance distance = new LevenshteinDistance(limit);
        String nearest = null;
        int least = Integer.MAX_VALUE;
        for (String word : known) {
            int difference = distance.apply(unknown, word);
            if (difference >= 0 && difference < least) {
                least = difference;
                nearest = word;
            }
        }
        return nearest == null ? "" : "; did you mean \"" + nearest + "\"?";
    }
}
