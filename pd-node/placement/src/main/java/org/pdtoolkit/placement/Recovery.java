package org.pdtoolkit.placement;

import java.util.Locale;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The record {@link KeyPath#RECOVERED}: the latest restore or force-new-cluster, after which the
 * stores and clients may know of writes that PD has lost.
 *
 * <p>The record is written before any member serves, and only the next recovery replaces it. A
 * planned migration loses nothing and writes none.
 *
 * @param history the id of the history that the recovery began
 * @param millis the time of the recovery in Unix milliseconds: by the leader's clock, or by the
 *     recovered timestamp limit if that is later
 * @param leadMillis how far ahead of {@code millis} the timestamps continued
 * @param lastKnownId the id limit in the recovered data. Ids above it and below {@code firstNewId}
 *     can only come from lost writes.
 * @param firstNewId the lowest id that can be allocated after the recovery
 * @param firstNewKeyspaceId the same for keyspace ids
 */
public record Recovery(
        Cause cause,
        long history,
        long millis,
        long leadMillis,
        long lastKnownId,
        long firstNewId,
        long firstNewKeyspaceId) {

    /** The procedure that may have lost writes. */
    public enum Cause {
        RESTORE,
        FORCED;

        /** Returns {@code restore} or {@code forced}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Bytes encode() {
        return new NamedFields()
                .with("cause", cause.text())
                .with("history", history)
                .with("unix-ms", millis)
                .with("lead-ms", leadMillis)
                .with("last-known-id", lastKnownId)
                .with("first-new-id", firstNewId)
                .with("first-new-keyspace-id", firstNewKeyspaceId)
                .encode();
    }

    /**
     * Decodes the record, and ignores fields that a later release has added.
     *
     * @throws IllegalArgumentException if a field is missing or invalid
     */
    public static Recovery decode(Bytes value) {
        NamedFields fields = NamedFields.decode(value);
        return new Recovery(
                Cause.valueOf(fields.text("cause").toUpperCase(Locale.ROOT)),
                fields.number("history"),
                fields.number("unix-ms"),
                fields.number("lead-ms"),
                fields.number("last-known-id"),
                fields.number("first-new-id"),
                fields.number("first-new-keyspace-id"));
    }
}
