package org.pdtoolkit.placement;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The record {@link KeyPath#RECOVERY_PENDING}: the margins that an administrator gave to {@code
 * snapshot restore}. {@link RecoveryPlan} adds the part that follows the clock.
 *
 * @param ids the least number of store, region and peer ids to skip
 * @param keyspaceIds the least number of keyspace ids to skip, or {@link #AUTOMATIC}
 * @param timestampSeconds the least time to add to the stored timestamp limit
 */
public record RecoveryMargins(long ids, long keyspaceIds, long timestampSeconds) {
    public static final long AUTOMATIC = -1;

    /** The margins of a restore without flags, and of force-new-cluster. */
    public static final RecoveryMargins DEFAULT = new RecoveryMargins(0, AUTOMATIC, 0);

    /** The largest id margin. It leaves most of the id space available. */
    public static final long IDS_MAX = 1L << 60;

    /** The largest timestamp margin: ten years. */
    public static final long SECONDS_MAX = 10L * 365 * 24 * 3_600;

    public RecoveryMargins {
        if (ids < 0
                || ids > IDS_MAX
                || keyspaceIds < AUTOMATIC
                || keyspaceIds > KeyPath.KEYSPACE_ID_MAX
                || timestampSeconds < 0
                || timestampSeconds > SECONDS_MAX) {
            throw new IllegalArgumentException("a margin is out of range");
        }
    }

    public Bytes encode() {
        return new NamedFields()
                .with("ids", ids)
                .with("keyspace-ids", keyspaceIds)
                .with("timestamp-seconds", timestampSeconds)
                .encode();
    }

    /**
     * Decodes the record.
     *
     * @throws IllegalArgumentException if a field is missing or invalid
     */
    public static RecoveryMargins decode(Bytes value) {
        NamedFields fields = NamedFields.decode(value);
        return new RecoveryMargins(
                fields.number("ids"),
                fields.number("keyspace-ids"),
                fields.number("timestamp-seconds"));
    }
}
