package org.pdtoolkit.cluster.gc;

/**
 * Identifies a set of safe points and barriers: those of a keyspace with keyspace-level GC, or the
 * shared set that unified GC uses for all other data.
 *
 * @param name the keyspace name for error messages
 */
public record GcScope(long keyspaceId, String name) {
    /**
     * PD's null keyspace id. In a request, it selects the GC state that is shared by all data under
     * unified GC.
     */
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    public static final GcScope SHARED = new GcScope(NO_KEYSPACE, "<null_keyspace>");

    public boolean shared() {
        return keyspaceId == NO_KEYSPACE;
    }
}
