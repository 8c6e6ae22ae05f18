package org.pdtoolkit.storage;

/** The key spaces of the ordered store. Their IDs are part of the disk format. */
public enum Space {
    /** The MVCC history, which maps revisions to key-value records. */
    HISTORY(1),
    /** Replicated state that is not versioned by MVCC revisions, such as leases and members. */
    META(2),
    /**
     * Node-local data that is not replicated and that a snapshot does not replace. Despite the
     * name, region metadata is kept in {@link RegionStore}.
     */
    REGIONS(3);

    private final int id;

    Space(int id) {
        this.id = id;
    }

    public int id() {
        return id;
    }
}
