package org.pdtoolkit.member.peer;

/**
 * A check whether a peer's machine still accepts connections on the peer's port. The kernel accepts
 * them for a paused or starved process; a machine without power or network does not.
 *
 * <p>Not thread-safe. No method blocks.
 */
public interface MachineProbe extends AutoCloseable {
    /** Returns whether the machine has accepted the connection so far. */
    boolean isAccepted();

    @Override
    default void close() {}
}
