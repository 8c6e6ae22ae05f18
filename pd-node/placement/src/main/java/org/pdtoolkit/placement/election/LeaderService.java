package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;

/**
 * A service that must be ready before the PD leader serves. All services start concurrently when
 * the leader key is acquired, so none may depend on another. They stop in reverse order.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public interface LeaderService {
    /** A service that does nothing and is always ready. */
    LeaderService NONE =
            new LeaderService() {
                @Override
                public String name() {
                    return "none";
                }

                @Override
                public void startTerm(LeaderTerm term, Consumer<String> done) {
                    done.accept(null);
                }

                @Override
                public void endTerm() {
                    // Nothing to stop.
                }
            };

    /** Returns the name used in log messages. */
    String name();

    /**
     * Returns the KV key that this service writes whenever this member becomes PD leader, or {@code
     * null} if there is none. The value from {@link #firstValue} is written in the transaction that
     * acquires the leader key, which saves the new leader a Raft round trip.
     */
    default Bytes firstKey() {
        return null;
    }

    /**
     * Returns the value to write to {@link #firstKey} if this member becomes leader now.
     *
     * @param stored the current key-value pair, or {@code null}; the write requires it to be
     *     unchanged
     * @return the value, which {@link #startTerm} then finds in {@link LeaderTerm#written}, or
     *     {@code null} to leave the write to {@link #startTerm}
     */
    default Bytes firstValue(KeyValue stored) {
        return null;
    }

    /**
     * Returns this service's last writes. Called while the leader still serves, before it hands
     * over or stops; {@link #endTerm} follows whether or not they succeed.
     */
    default List<Op> prepareHandover() {
        return List.of();
    }

    /** Returns whether the start waits only for the regions on this member's disk. */
    default boolean isLoadingRegions() {
        return false;
    }

    /**
     * Starts the service for {@code term}, then calls {@code done} once on the "cluster" thread,
     * with {@code null} on success or with the error message. {@link #endTerm} may be called
     * earlier.
     */
    void startTerm(LeaderTerm term, Consumer<String> done);

    /**
     * Stops the service and discards the state that it kept as leader. Also called if the start
     * failed or is still pending.
     */
    void endTerm();
}
