package org.pdtoolkit.storage;

import org.pdtoolkit.bytes.Bytes;

/**
 * An entry of the Raft log.
 *
 * @param term term of the leader that created the entry
 * @param index position in the log, starting at 1, unsigned
 * @param kind the Raft entry type, 0..255; opaque to the store
 * @param data the payload; opaque to the store
 */
public record LogRecord(long term, long index, int kind, Bytes data) {}
