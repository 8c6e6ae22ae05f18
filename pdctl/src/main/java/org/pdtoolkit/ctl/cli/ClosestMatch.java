package org.pdtoolkit.ctl.cli;

import java.util.Collection;
import java.util.Locale;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Finds the "did you mean" suggestion for a mistyped word. */
public final class ClosestMatch {
    private static final int SHORT_WORD = 5;

    /** Swapping two adjacent characters counts as one edit. */
    private static final DamerauLevenshteinDistance DISTANCE = new DamerauLevenshteinDistance();

    private ClosestMatch() {}

    /** Returns the closest known word, or an empty string if none is close enough. */
    public static String to(String typed, Collection<String> known) {
        String word = typed.toLowerCase(Locale.ROOT);
        String best = "";
        // Allow only one edit in a short word; with two, almost any word would match.
        int distanceMax = word.length() < SHORT_WORD ? 1 : Math.max(2, word.length() / 3);
        int bestDistance = distanceMax + 1;
        for (String candidate : known) {
            int distance = DISTANCE.apply(word, candidate);
            boolean begun = word.length() >= 2 && candidate.startsWith(word);
            if (begun) {
                distance = Math.min(distance, 1);
            }
            // "restore" is two edits from "store", but no typo of it.
            boolean plausible = distance <= 1 || candidate.regionMatches(0, word, 0, 1);
            if (plausible && distance < bestDistance && distance < candidate.length()) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return best;
    }
}
