package org.pdtoolkit.member.start;

/**
 * How much history auto compaction retains.
 *
 * @param byTime whether {@code retention} is in milliseconds instead of revisions
 * @param retention 0 disables auto compaction
 * @param early whether to retain less when the quota is running out
 */
public record CompactionPolicy(boolean byTime, long retention, boolean early) {
    public static final CompactionPolicy OFF = new CompactionPolicy(true, 0);

    /** Creates a policy that never compacts early, like etcd's. */
    public CompactionPolicy(boolean byTime, long retention) {
        this(byTime, retention, false);
    }
}
