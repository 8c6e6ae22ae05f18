package org.pdtoolkit.placement;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Scheduling;

/**
 * A change to the persisted cluster metadata ({@link Records}), with the function that computes the
 * caller's result.
 *
 * @param writes the new value by path; an empty value deletes the record
 * @param result computes the result after the writes are persisted and applied to the in-memory
 *     state
 */
public record Change<T>(Map<String, Optional<Bytes>> writes, Function<Scheduling, T> result) {
    public Change {
        writes = Collections.unmodifiableMap(new TreeMap<>(writes));
        Objects.requireNonNull(result, "answer");
    }

    /** Returns a change with no writes and the given result. */
    public static <T> Change<T> none(T answer) {
        return new Writes().returning(answer);
    }

    /** Builder for a {@link Change}. */
    public static final class Writes {
        private final Map<String, Optional<Bytes>> byPath = new TreeMap<>();

        public Writes put(String path, Bytes value) {
            byPath.put(path, Optional.of(value));
            return this;
        }

        public Writes delete(String path) {
            byPath.put(path, Optional.empty());
            return this;
        }

        public <T> Change<T> returning(T answer) {
            return then(scheduling -> answer);
        }

        public <T> Change<T> then(Function<Scheduling, T> answer) {
            return new Change<>(byPath, answer);
        }
    }
}
