package org.pdtoolkit.kv.mvcc;

import org.pdtoolkit.bytes.Bytes;

/**
 * A change of the lease that a key is attached to.
 *
 * @param from the old lease id, or 0
 * @param to the new lease id, or 0
 */
public record LeaseMove(Bytes key, long from, long to) {}
