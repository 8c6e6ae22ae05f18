package org.pdtoolkit.schedule.checker;

import java.util.Arrays;
import java.util.Optional;
import org.pdtoolkit.schedule.cluster.Cluster;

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

    /** Returns the checker that adds and replaces peers under the cluster's settings. */
    public static Checker repairer(Cluster cluster) {
        return cluster.rulesEnabled() ? RULE : REPLICA;
    }

    public static Optional<Checker> of(String text) {
        return Arrays.stream(values()).filter(checker -> checker.text.equals(text)).findFirst();
    }
}
