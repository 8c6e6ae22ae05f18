package org.pdtoolkit.kv.mvcc;

/**
 * The key space at one revision. Immutable, except that compaction unlinks old versions.
 *
 * @param revision the current revision, starting at 1
 * @param compactRevision the oldest readable revision, or -1 before the first compaction
 */
public record MvccState(long revision, long compactRevision, KeyIndex index) {
    static final long FIRST_REVISION = 1;
    static final long NEVER_COMPACTED = -1;
}
