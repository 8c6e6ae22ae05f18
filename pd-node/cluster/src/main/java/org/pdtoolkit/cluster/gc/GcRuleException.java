package org.pdtoolkit.cluster.gc;

import java.util.List;

/** Thrown if a request is invalid or would violate an invariant of {@link GcRules}. */
public final class GcRuleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The violated rule. Each constant documents its {@link #arguments} in order. */
    public enum Reason {
        /** The txn safe point would decrease. Arguments: current txn safe point, target. */
        TXN_SAFE_POINT_DECREASES,
        /** The GC safe point would decrease. Arguments: current GC safe point, target. */
        GC_SAFE_POINT_DECREASES,
        /**
         * The GC safe point would exceed the txn safe point. Arguments: current GC safe point,
         * target, txn safe point.
         */
        GC_SAFE_POINT_BEYOND_TXN,
        /**
         * The barrier is older than the txn safe point. Arguments: barrier timestamp, txn safe
         * point.
         */
        BARRIER_TOO_LATE,
        /**
         * The global barrier is older than a keyspace's txn safe point. Arguments: barrier
         * timestamp, txn safe point, keyspace.
         */
        GLOBAL_BARRIER_TOO_LATE,
        /** The barrier id is reserved. Argument: the barrier id. */
        BARRIER_ID_RESERVED,
        /** A request parameter is invalid. Arguments: its name and value. */
        ARGUMENT
    }

    private final Reason reason;
    private final String[] arguments;

    GcRuleException(Reason reason, String... arguments) {
        super(reason + " " + List.of(arguments), null, false, false);
        this.reason = reason;
        this.arguments = arguments.clone();
    }

    public Reason reason() {
        return reason;
    }

    public List<String> arguments() {
        return List.of(arguments);
    }
}
