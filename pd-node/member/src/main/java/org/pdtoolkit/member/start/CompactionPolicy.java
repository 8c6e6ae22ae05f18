package org.pdtoolkit.member.start;

/**
 * How much history auto compaction retains.
 *
 * @param byTime whether {@code retention} is in milliseconds instead of revisions
 * @param retention 0 disables auto compaction
 */
public record CompactionPolicy(boolean byTime, long retention) {
    public static final CompactionPolicy OFF = new CompactionPolicy(true, 0);
}
