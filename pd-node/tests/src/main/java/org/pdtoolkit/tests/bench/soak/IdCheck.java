package org.pdtoolkit.tests.bench.soak;

import java.util.BitSet;

/** Checks that no id is allocated twice, with one bit per id. Thread-safe. */
final class IdCheck {
    private final BitSet seen = new BitSet();
    private final Violations violations;

    IdCheck(Violations violations) {
        this.violations = violations;
    }

    synchronized void add(long id) {
        int index = Math.toIntExact(id);
        if (seen.get(index)) {
            violations.add("id " + id + " was allocated twice");
        }
        seen.set(index);
    }

    synchronized int count() {
        return seen.cardinality();
    }
}
