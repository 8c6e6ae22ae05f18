package org.pdtoolkit.placement;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.pdtoolkit.bytes.Bytes;

/**
 * Immutable configuration of the placement layer.
 *
 * @param leaseSeconds TTL of the leader key's lease, {@code lease}
 * @param tsoSaveIntervalMillis how far ahead of the clock the timestamp upper bound is persisted,
 *     {@code tso-save-interval}
 * @param tsoUpdateIntervalMillis interval between updates of the physical time, {@code
 *     tso-update-physical-interval}
 * @param leaderPriorityCheckMillis {@code leader-priority-check-interval}
 * @param memberValue this member as an encoded pdpb.Member, used as the value of the leader key
 * @param memberIdOf parses the member id from a leader key's value; empty if the value is invalid
 * @param maxResetGapMillisOf parses {@code max-gap-reset-ts} from the stored configuration, which
 *     is null if there is none
 * @param deployPath the directory of this member's executable; published in the KV store together
 *     with {@code binaryVersion} and {@code gitHash}
 * @param localTso {@code enable-local-tso}
 * @param datacentre this member's {@code zone} label; may be empty
 * @param entropy supplies 64 random bits per call, for the cluster id and lease ids
 */
public record PlacementConfig(
        long leaseSeconds,
        long tsoSaveIntervalMillis,
        long tsoUpdateIntervalMillis,
        long leaderPriorityCheckMillis,
        Bytes memberValue,
        Function<Bytes, OptionalLong> memberIdOf,
        ToLongFunction<Bytes> maxResetGapMillisOf,
        String deployPath,
        String binaryVersion,
        String gitHash,
        boolean localTso,
        String datacentre,
        LongSupplier entropy) {

    public static final long DEFAULT_LEASE_SECONDS = 3;
    public static final long DEFAULT_TSO_SAVE_INTERVAL_MILLIS = 3_000;
    public static final long DEFAULT_TSO_UPDATE_INTERVAL_MILLIS = 50;
    public static final long DEFAULT_LEADER_PRIORITY_CHECK_MILLIS = 60_000;

    public PlacementConfig {
        requireAtLeast("lease", leaseSeconds, 1);
        requireAtLeast("tso-update-physical-interval", tsoUpdateIntervalMillis, 1);
        // The save interval must span several updates of the physical time, or every update would
        // have to wait for a new upper bound to be persisted.
        requireAtLeast("tso-save-interval", tsoSaveIntervalMillis, 4 * tsoUpdateIntervalMillis);
        requireAtLeast("leader-priority-check-interval", leaderPriorityCheckMillis, 1);
        Objects.requireNonNull(memberValue, "memberValue");
        Objects.requireNonNull(memberIdOf, "memberIdOf");
        Objects.requireNonNull(maxResetGapMillisOf, "maxResetGapMillisOf");
        Objects.requireNonNull(deployPath, "deployPath");
        Objects.requireNonNull(binaryVersion, "binaryVersion");
        Objects.requireNonNull(gitHash, "gitHash");
        Objects.requireNonNull(datacentre, "datacentre");
        Objects.requireNonNull(entropy, "entropy");
    }

    private static void requireAtLeast(String key, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(
                    key + " is " + value + ", but must be at least " + least);
        }
    }
}
