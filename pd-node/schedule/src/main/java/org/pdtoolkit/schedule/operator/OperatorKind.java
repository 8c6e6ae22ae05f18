package org.pdtoolkit.schedule.operator;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The kind of an operator: its effect or its origin. The order matches the bits in PD's API. */
public enum OperatorKind {
    /** Requested by an administrator. */
    ADMIN,
    AFFINITY,
    MERGE,
    /** Balances one key range. */
    RANGE,
    /** Repairs the replicas of a region. */
    REPLICA,
    SPLIT,
    HOT_REGION,
    /** Adds or removes peers, which can be slow. */
    REGION,
    /** Moves the leader. */
    LEADER,
    WITNESS_LEADER,
    WITNESS,
    /** Scatters the regions that result from a load-based split. */
    SPLIT_SCATTER;

    /** Returns the name used in PD's API, for example {@code hot-region}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the kind whose schedule limit an operator counts against, or null if the set is
     * empty.
     */
    public static OperatorKind counted(Set<OperatorKind> kinds) {
        if (kinds.contains(ADMIN)) {
            return ADMIN;
        }
        if (kinds.contains(SPLIT_SCATTER)) {
            return SPLIT_SCATTER;
        }
        return kinds.stream().min(OperatorKind::compareTo).orElse(null);
    }

    /**
     * Formats the kinds, for example {@code admin,leader}. Returns {@code unknown} for an empty
     * set.
     */
    public static String text(Set<OperatorKind> kinds) {
        return kinds.isEmpty()
                ? "unknown"
                : kinds.stream().sorted().map(OperatorKind::text).collect(Collectors.joining(","));
    }

    /** Returns the kinds as a bit mask: {@code ADMIN} is 1, {@code AFFINITY} is 2, and so on. */
    public static int bits(Set<OperatorKind> kinds) {
        return kinds.stream().mapToInt(kind -> 1 << kind.ordinal()).sum();
    }
}
