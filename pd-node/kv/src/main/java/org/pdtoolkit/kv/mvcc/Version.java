package org.pdtoolkit.kv.mvcc;

/**
 * One version of a key. The versions of a key form a linked list from newest to oldest.
 *
 * <p>Only the "apply" thread creates and unlinks versions; any thread may read them.
 */
public final class Version {
    private final long revision;
    private final long createRevision;
    private final long version;
    private final long lease;
    private final int sub;

    /** The estimated size of this version, which only {@link Compactor} sets and reads. */
    private int bytes;

    /**
     * The previous version of the key. Volatile, so that a reader that finds the list truncated by
     * compaction also sees the new compact revision.
     */
    private volatile Version older;

    private Version(
            long revision, int sub, long createRevision, long version, long lease, Version older) {
        this.revision = revision;
        this.sub = sub;
        this.createRevision = createRevision;
        this.version = version;
        this.lease = lease;
        this.older = older;
    }

    static Version put(
            RevisionId id, long createRevision, long version, long lease, Version older) {
        return new Version(id.revision(), id.sub(), createRevision, version, lease, older);
    }

    static Version tombstone(RevisionId id, Version older) {
        return new Version(id.revision(), id.sub(), 0, 0, 0, older);
    }

    public long revision() {
        return revision;
    }

    RevisionId id() {
        return new RevisionId(revision, sub);
    }

    public long createRevision() {
        return createRevision;
    }

    /** Returns the version: 1 at creation, incremented by each put, and 0 for a tombstone. */
    public long version() {
        return version;
    }

    public long lease() {
        return lease;
    }

    /** Returns true for a put and false for a tombstone. */
    public boolean live() {
        return version != 0;
    }

    int bytes() {
        return bytes;
    }

    void setBytes(int bytes) {
        this.bytes = bytes;
    }

    Version older() {
        return older;
    }

    void cutOlder() {
        older = null;
    }

    /**
     * Returns the version visible at {@code revision}, or {@code null} if the key did not exist.
     * Takes time linear in the number of later changes to the key.
     */
    public Version liveAt(long revision) {
        Version found = this;
        while (found != null && found.revision > revision) {
            found = found.older;
        }
        return found != null && found.live() ? found : null;
    }
}
