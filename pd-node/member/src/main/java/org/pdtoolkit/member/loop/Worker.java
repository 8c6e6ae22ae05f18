package org.pdtoolkit.member.loop;

/**
 * One of the node's event loops. In production it runs on its own thread. A simulation calls {@link
 * #runOnce} instead.
 */
public interface Worker extends Runnable {
    /** Runs the loop until it is stopped, and reports a fatal error that ends it. */
    @Override
    void run();

    /** Returns whether {@link #runOnce} has work to do. Thread-safe. */
    boolean hasWork();

    /** Runs one iteration without waiting for more work. Call only on this worker's thread. */
    void runOnce();
}
