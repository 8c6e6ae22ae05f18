package org.pdtoolkit.schedule.region;

import java.util.List;

/** Runs independent tasks, on several threads where the caller has them. */
public interface Parallel {
    /** Runs the tasks in turn, on the calling thread. */
    Parallel NONE = new Parallel() {};

    /** Returns how many tasks can run at once. */
    default int threads() {
        return 1;
    }

    /** Returns when all tasks have ended, with their results visible to the caller. */
    default void runAll(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
    }
}
