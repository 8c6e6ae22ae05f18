package org.pdtoolkit.storage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * A group of writes that become visible and durable atomically. A later write to a key overrides an
 * earlier one.
 *
 * <p>Not thread-safe. Do not reuse a batch after it is committed.
 */
public final class Batch {
    /**
     * A put or a delete.
     *
     * @param space the key space
     * @param key the key, never empty
     * @param value the new value, or {@code null} to delete the key
     */
    public record Write(Space space, Bytes key, Bytes value) {}

    private final List<Write> writes = new ArrayList<>();

    /**
     * Adds a put.
     *
     * @throws IllegalArgumentException if the key is empty or the value is {@code null}
     */
    public Batch put(Space space, Bytes key, Bytes value) {
        if (key.isEmpty() || value == null) {
            throw new IllegalArgumentException(
                    "a put requires a non-empty key and a non-null value");
        }
        writes.add(new Write(space, key, value));
        return this;
    }

    /**
     * Adds a delete, which has no effect if the key does not exist.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    public Batch delete(Space space, Bytes key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a delete requires a non-empty key");
        }
        writes.add(new Write(space, key, null));
        return this;
    }

    /** Returns an unmodifiable view of the writes, in the order in which they were added. */
    public List<Write> writes() {
        return Collections.unmodifiableList(writes);
    }

    public boolean isEmpty() {
        return writes.isEmpty();
    }
}
