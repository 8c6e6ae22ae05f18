package org.pdtoolkit.schedule.checker;

import java.util.Arrays;
import java.util.Optional;

/** The checkers of {@link CheckerController}, each of which can be paused separately. */
public enum Checker {
    JOINT_STATE("joint-state"),
    SPLIT("split"),
    RULE("rule"),
    LEARNER("learner"),
    REPLICA("replica"),
    AFFINITY("affinity"),
    MERGE("merge");

    private final String text;

    Checker(String text) {
        this.text = text;
    }

    /** Returns the name used in PD's API. */
    public String text() {
        return text;
    }

    public static Optional<Checker> of(String text) {
        return Arrays.stream(values()).filter(checker -> checker.text.equals(text)).findFirst();
    }
}
