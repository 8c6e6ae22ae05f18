package org.pdtoolkit.ctl.command.kv;

import org.pdtoolkit.bytes.Bytes;

/**
 * The keys that {@code kv get} reads.
 *
 * @param end the exclusive end of the range as etcd takes it; empty for the single key {@code from}
 * @param revision 0 for the latest revision
 */
record KvQuery(
        Bytes from, Bytes end, Content content, int limit, long revision, boolean serializable) {

    /** In etcd's ranges, the smallest key, and as an end key the end of the key space. */
    static final Bytes ZERO = Bytes.wrap(new byte[1]);

    enum Content {
        VALUES,
        KEYS,
        COUNT
    }

    boolean prefix() {
        return !end.isEmpty();
    }

    /** Returns the end of the range of all keys with the prefix. */
    static Bytes prefixEnd(Bytes prefix) {
        Bytes end = prefix.prefixEnd();
        return end.isEmpty() ? ZERO : end;
    }
}
