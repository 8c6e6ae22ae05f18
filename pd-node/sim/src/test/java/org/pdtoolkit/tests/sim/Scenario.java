package org.pdtoolkit.tests.sim;

/** One simulated run. Its {@code toString} describes the members, for the message of a failure. */
interface Scenario {
    /** Runs to the end, or throws an {@link AssertionError} at the first violation. */
    void run();

    World world();
}
