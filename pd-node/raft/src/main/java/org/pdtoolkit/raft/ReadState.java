package org.pdtoolkit.raft;

import java.util.Arrays;

/**
 * A confirmed read, which may be served once {@code index} is applied.
 *
 * @param context the context of the request
 */
public record ReadState(long index, byte[] context) {
    @Override
    public boolean equals(Object other) {
        return other instanceof ReadState
                && index == ((ReadState) other).index
                && Arrays.equals(context, ((ReadState) other).context);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(index) + Arrays.hashCode(context);
    }

    @Override
    public String toString() {
        return "read at " + index + " " + Arrays.toString(context);
    }
}
