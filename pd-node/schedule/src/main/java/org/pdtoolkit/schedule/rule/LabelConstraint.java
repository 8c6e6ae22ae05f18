package org.pdtoolkit.schedule.rule;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * A condition on a store label that must hold for a rule to place a peer on the store.
 *
 * @param values the operands of {@link Op#IN} and {@link Op#NOT_IN}; unused by other operators
 */
public record LabelConstraint(String key, Op op, List<String> values) {

    /** How the label is compared, with PD's names. */
    public enum Op {
        IN("in"),
        /** Also matches a store without the label. */
        NOT_IN("notIn"),
        EXISTS("exists"),
        NOT_EXISTS("notExists");

        private final String text;

        Op(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }

        public static Optional<Op> of(String text) {
            return Arrays.stream(values()).filter(op -> op.text.equals(text)).findFirst();
        }
    }

    /** Matches every store, whatever its exclusive labels. No user's rule can have it. */
    static final LabelConstraint ANY = new LabelConstraint("", Op.NOT_EXISTS, List.of());

    public LabelConstraint {
        values = List.copyOf(values);
    }

    public static LabelConstraint in(String key, String... values) {
        return new LabelConstraint(key, Op.IN, List.of(values));
    }

    public boolean matches(StoreInfo store) {
        String value = store.label(key);
        return switch (op) {
            case IN -> !value.isEmpty() && values.contains(value);
            case NOT_IN -> value.isEmpty() || !values.contains(value);
            case EXISTS -> !value.isEmpty();
            case NOT_EXISTS -> value.isEmpty();
        };
    }

    /**
     * Returns whether a store matches all {@code constraints}. A store with an exclusive label
     * matches only if a constraint names that label, so TiFlash gets only the replicas intended for
     * it.
     */
    public static boolean allMatch(StoreInfo store, List<LabelConstraint> constraints) {
        for (String label : store.labels().keySet()) {
            if (exclusive(label) && !named(label, constraints)) {
                return false;
            }
        }
        for (LabelConstraint constraint : constraints) {
            if (!constraint.matches(store)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a store with this label matches only the rules that name it. */
    private static boolean exclusive(String label) {
        return label.startsWith("$") || label.equals("engine") || label.equals("exclusive");
    }

    private static boolean named(String label, List<LabelConstraint> constraints) {
        for (LabelConstraint constraint : constraints) {
            if (constraint == ANY || constraint.key.equals(label)) {
                return true;
            }
        }
        return false;
    }
}
