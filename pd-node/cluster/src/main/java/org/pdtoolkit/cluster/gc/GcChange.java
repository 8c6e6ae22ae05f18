package org.pdtoolkit.cluster.gc;

import java.util.Objects;

/**
 * The result of a {@link GcRules} operation.
 *
 * @param next the state to persist
 * @param result the value to return to the caller after the state is persisted
 */
public record GcChange<T>(GcState next, T result) {
    public GcChange {
        Objects.requireNonNull(next, "next");
        Objects.requireNonNull(result, "answer");
    }
}
