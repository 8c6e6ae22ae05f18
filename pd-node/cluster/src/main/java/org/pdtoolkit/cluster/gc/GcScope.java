package org.pdtoolkit.cluster.gc;

/**
 * Whose safe points: those of a keyspace that manages its own, or those that everything else
 * shares.
 *
 * @param name for error texts
 */
public record GcScope(long keyspaceId, String name) {
    /** What stands for "no keyspace" in requests. */
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    public static final GcScope SHARED = new GcScope(NO_KEYSPACE, "<null_keyspace>");

    public boolean shared() {
        return keyspaceId == NO_KEYSPACE;
    }
}
