package org.pdtoolkit.cluster.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.Spans;

/**
 * What a request changed, in words.
 *
 * @param text clauses in the past tense without a subject, or empty if nothing changed; contains no
 *     keys
 * @param ranges key ranges that contain the affected keys
 */
public record ChangeSummary(String text, List<KeySpan> ranges) {
    public static final ChangeSummary NONE = new ChangeSummary("", List.of());

    private static final int CLAUSES_MAX = 3;
    private static final int CLAUSE_CHARS_MAX = 300;
    private static final int RANGES_MAX = 16;
    private static final int KEY_BYTES_MAX = 63;

    /** Computes a summary on demand, because that takes long for a large change. Thread-safe. */
    @FunctionalInterface
    public interface Source {
        ChangeSummary summarize();
    }

    /** Creates a summary of bounded size. Ranges are widened where necessary. */
    public static ChangeSummary of(List<String> clauses, Collection<KeySpan> spans) {
        String text =
                clauses.stream()
                        .limit(CLAUSES_MAX)
                        .map(ChangeSummary::cut)
                        .collect(Collectors.joining("; "));
        if (clauses.size() > CLAUSES_MAX) {
            text += "; and " + (clauses.size() - CLAUSES_MAX) + " more";
        }
        List<KeySpan> union = Spans.union(spans);
        List<KeySpan> ranges = new ArrayList<>();
        int step = (union.size() + RANGES_MAX - 1) / RANGES_MAX;
        for (int i = 0; i < union.size(); i += step) {
            Bytes end = union.get(Math.min(i + step, union.size()) - 1).end();
            ranges.add(
                    new KeySpan(
                            prefix(union.get(i).start()),
                            end.size() > KEY_BYTES_MAX ? prefix(end).prefixEnd() : end));
        }
        return new ChangeSummary(text, List.copyOf(ranges));
    }

    private static Bytes prefix(Bytes key) {
        return Bytes.copyOf(key.toArray(), 0, Math.min(key.size(), KEY_BYTES_MAX));
    }

    private static String cut(String clause) {
        return clause.length() <= CLAUSE_CHARS_MAX
                ? clause
                : clause.substring(0, clause.offsetByCodePoints(CLAUSE_CHARS_MAX + 1, -1)) + "...";
    }
}
