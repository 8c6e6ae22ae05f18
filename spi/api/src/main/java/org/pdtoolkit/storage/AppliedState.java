package org.pdtoolkit.storage;

import org.pdtoolkit.bytes.Bytes;

/**
 * The position up to which the Raft log has been applied. It is stored atomically with the data
 * that the applied entries produced.
 *
 * @param index index of the last applied entry, 0 in a new store
 * @param term term of that entry
 * @param confState encoded membership configuration in effect after that entry; opaque to the store
 */
public record AppliedState(long index, long term, Bytes confState) {
    public static final AppliedState NONE = new AppliedState(0, 0, Bytes.EMPTY);
}
