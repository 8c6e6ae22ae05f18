package org.pdtoolkit.cluster.store;

import java.util.Map;
import org.pdtoolkit.schedule.store.RefusedStores.Cause;
import org.pdtoolkit.schedule.store.RefusedStores.Refusal;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.metapb.Store;

/** Describes why a store is refused, and the way out, for an administrator. */
final class StoreRefusals {
    private static final Map<ErrorRow, Cause> CAUSES =
            Map.of(
                    ClusterErrors.STORE_REMOVED, Cause.TOMBSTONE,
                    ClusterErrors.STORE_VERSION_INVALID, Cause.VERSION,
                    ClusterErrors.STORE_VERSION_TOO_OLD, Cause.VERSION,
                    ClusterErrors.STORE_ENGINE, Cause.LABELS,
                    ClusterErrors.STORE_NEEDS_RULES, Cause.LABELS,
                    ClusterErrors.STORE_LABEL_MISSING, Cause.LABELS,
                    ClusterErrors.STORE_LABEL_UNKNOWN, Cause.LABELS);

    private StoreRefusals() {}

    /** Describes a refusal with the message that the store gets. */
    static Refusal of(Store store, ApiException error) {
        return new Refusal(
                store.getId(),
                store.getAddress(),
                CAUSES.getOrDefault(error.row(), Cause.INVALID),
                error.getMessage().strip(),
                error.row().hint());
    }

    /**
     * Describes the refusal of an address that another store has.
     *
     * @param known the stored record of the refused store, or null if it is new
     */
    static Refusal ofAddress(Store store, Store known, Store holder) {
        String other = Long.toUnsignedString(holder.getId());
        String nextStep =
                known == null
                        ? ("if it should be store %s, start it with that store's data"
                                        + " directory. If that data is lost, run 'pdctl store"
                                        + " delete --destroyed %1$s'. Otherwise give it an"
                                        + " address of its own")
                                .formatted(other)
                        : ("start it with its registered address %s, or with one that no"
                                        + " other store has, which frees the old one. Do not"
                                        + " delete store %s for this")
                                .formatted(known.getAddress(), other);
        return new Refusal(
                store.getId(),
                store.getAddress(),
                Cause.ADDRESS,
                "duplicated store address, already registered by store " + other,
                nextStep);
    }

    static Refusal ofCluster(long storeId, String address, long own, long requested) {
        ErrorRow row = ErrorCatalogue.CLUSTER_ID_MISMATCH;
        return new Refusal(
                storeId,
                address,
                Cause.CLUSTER,
                row.text(Long.toUnsignedString(own), Long.toUnsignedString(requested)),
                "correct its PD endpoints. If this PD has replaced its cluster's PD,"
                        + " restore a snapshot of that one");
    }
}
