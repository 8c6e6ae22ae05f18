package org.pdtoolkit.cluster.gc;

/**
 * Identifies a set of safe points and barriers: those of a keyspace with keyspace-level GC, or the
 * shared set that unified GC uses for all other data.
 *
 * @param name the keyspace name for error messages
 */
public record GcScope(long keyspaceId, String name) {
    /** PD's null keyspace id, which selects the shared scope in requests. */
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    public static final GcScope SHARED = new GcScope(NO_KEYSPACE, "<null_keyspace>");

    public boolean shared() {
        return keyspaceId == NO_KEYSPACE;
    }
}
