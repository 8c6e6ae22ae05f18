package org.pdtoolkit.kv.machine;

/**
 * Limits of the KV store.
 *
 * @param leaseTtlSecondsMin minimum lease TTL, to which shorter TTLs are raised; must be the same
 *     on all members (etcd: 1.5 election timeouts, rounded up)
 * @param txnOpsMax maximum number of compares, and of operations per branch, in a transaction
 * @param compactionStepRecords maximum number of history records that compaction deletes per
 *     command; must be the same on all members
 * @param responseBytesMax maximum memory for the response to one read
 */
public record KvLimits(
        long leaseTtlSecondsMin, int txnOpsMax, int compactionStepRecords, long responseBytesMax) {
    public static final KvLimits DEFAULT = new KvLimits(2, 128, 1000);

    /** Maximum lease TTL, as in etcd's lessor. */
    public static final long LEASE_TTL_SECONDS_MAX = 9_000_000_000L;

    /** Creates limits with no bound on the response size. */
    public KvLimits(long leaseTtlSecondsMin, int txnOpsMax, int compactionStepRecords) {
        this(leaseTtlSecondsMin, txnOpsMax, compactionStepRecords, Long.MAX_VALUE);
    }

    public KvLimits {
        if (leaseTtlSecondsMin < 1
                || leaseTtlSecondsMin > LEASE_TTL_SECONDS_MAX
                || txnOpsMax < 1
                || compactionStepRecords < 1
                || responseBytesMax < 1) {
            throw new IllegalArgumentException(
                    "KV limits must be positive, and the minimum lease TTL must not"
                            + " exceed the maximum");
        }
    }

    /** Returns a copy with a different response size limit. */
    public KvLimits withResponseBytesMax(long bytes) {
        return new KvLimits(leaseTtlSecondsMin, txnOpsMax, compactionStepRecords, bytes);
    }
}
