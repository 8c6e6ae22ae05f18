package org.pdtoolkit.kv;

import org.pdtoolkit.bytes.Bytes;

/**
 * A key-value pair at one revision.
 *
 * @param createRevision revision of the put that last created the key
 * @param modRevision revision of the last put
 * @param version 1 at creation, incremented by every put
 * @param lease id of the attached lease, or 0
 */
public record KeyValue(
        Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {}
