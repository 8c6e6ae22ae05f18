package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The bound of a list of recent records in the KV store, such as the elections or the replicated
 * events. The transaction that adds records also deletes the {@link #excess}.
 *
 * @param total the number of records that are kept
 * @param perSubject the number of records that are kept about one subject, so that a subject with
 *     many changes cannot displace the others
 */
public record RecordLimit(int total, int perSubject) {
    /** Returns the records that exceed the bound, newest first. The newest records are kept. */
    public <T> List<T> excess(List<T> oldestFirst, Function<T, String> subject) {
        List<T> excess = new ArrayList<>();
        Map<String, Integer> counts = new HashMap<>();
        int kept = 0;
        for (int i = oldestFirst.size() - 1; i >= 0; i--) {
            T record = oldestFirst.get(i);
            if (kept < total
                    && counts.merge(subject.apply(record), 1, Integer::sum) <= perSubject) {
                kept++;
            } else {
                excess.add(record);
            }
        }
        return excess;
    }
}
