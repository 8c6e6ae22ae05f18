package org.pdtoolkit.cluster.gc;

import java.util.List;

/** A request that would break a promise of garbage collection, or makes no sense. */
public final class GcRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why; behind it the arguments in their order. */
    public enum Reason {
        /** Current value, asked for. */
        TXN_SAFE_POINT_DECREASES,
        /** Current value, asked for. */
        GC_SAFE_POINT_DECREASES,
        /** Current value, asked for, transaction safe point. */
        GC_SAFE_POINT_BEYOND_TXN,
        /** Timestamp of the barrier, transaction safe point. */
        BARRIER_TOO_LATE,
        /** Timestamp of the barrier, transaction safe point, whose it is. */
        GLOBAL_BARRIER_TOO_LATE,
        /** The id. */
        BARRIER_ID_RESERVED,
        /** Name of the argument that makes no sense, its value. */
        ARGUMENT
    }

    private final Reason reason;
    private final List<String> arguments;

    GcRefused(Reason reason, String... arguments) {
        super(reason + " " + List.of(arguments), null, false, false);
        this.reason = reason;
        this.arguments = List.of(arguments);
    }

    public Reason reason() {
        return reason;
    }

    public List<String> arguments() {
        return arguments;
    }
}
