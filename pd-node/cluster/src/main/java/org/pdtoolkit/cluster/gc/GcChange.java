package org.pdtoolkit.cluster.gc;

import java.util.Objects;

/**
 * A decision of {@link GcRules}.
 *
 * @param next the state that is to be stored
 * @param answer what the caller is told once it is
 */
public record GcChange<T>(GcState next, T answer) {
    public GcChange {
        Objects.requireNonNull(next, "next");
        Objects.requireNonNull(answer, "answer");
    }
}
