package org.pdtoolkit.wire;

import static io.grpc.Status.Code.UNAVAILABLE;
import static io.grpc.Status.Code.UNKNOWN;

import org.pdtoolkit.wire.pdpb.ErrorType;

/** Catalogue of errors about stores and regions. See {@link ErrorCatalogue} for the conventions. */
public enum ClusterErrors implements ErrorRow {
    // Errors about stores.
    STORE_NOT_FOUND("PD-1601", refused(), "invalid store ID %s, not found", Hints.STORE),
    HEARTBEAT_STORE_NOT_FOUND("PD-1602", refused(), "store %s not found", Hints.STORE),
    STORE_UNREGISTERED(
            "PD-1615",
            refused(),
            "store %s is unregistered: PD has lost its record, and the store may still be running",
            "restart the store, so that it registers again"),
    STORES_UNSETTLED(
            "PD-1667",
            refused(),
            "the store list may be incomplete: a store is unregistered, or the leader"
                    + " of a recovered cluster still waits for the stores' heartbeats",
            "retry in 20 s, or restart the stores that 'pdctl doctor' names"),
    STORE_REMOVED(
            "PD-1603",
            ErrorForm.header(ErrorType.STORE_TOMBSTONE, 410),
            "store is tombstone",
            "a removed store cannot rejoin: restart it with an empty data directory"),
    STORE_ENGINE(
            "PD-1604",
            ErrorForm.header(ErrorType.INVALID_VALUE, 400),
            "invalid store engine label value: %s, valid values are \"tikv\", \"tiflash\","
                    + " \"tiflash_compute\" or empty",
            "correct the store's engine label"),
    STORE_NEEDS_RULES(
            "PD-1605",
            refused(),
            "placement rules is disabled",
            "set replication.enable-placement-rules to true before adding TiFlash"),
    STORE_INVALID("PD-1606", refused(), "invalid put store %s", Hints.STORE_BUG),
    STORE_VERSION_INVALID(
            "PD-1607",
            refused(),
            "invalid put store %1$s, error: [PD:semver:ErrSemverNewVersion]%2$s: %2$s",
            Hints.STORE_BUG),
    STORE_VERSION_TOO_OLD(
            "PD-1608",
            refused(),
            "version should compatible with version  %s, got %s",
            "upgrade the store to at least the cluster's major and minor version"),
    STORE_ADDRESS_TAKEN(
            "PD-1609",
            refused(),
            "duplicated store address: %s, already registered by %s",
            Hints.ADDRESS),
    STORE_PEER_ADDRESS_TAKEN(
            "PD-1610",
            refused(),
            "duplicated store peer address: %s, already registered by %s",
            Hints.ADDRESS),
    STORE_LABEL_MISSING(
            "PD-1611",
            refused(),
            "label configuration is incorrect, need to specify the key: %s ",
            Hints.LABELS),
    STORE_LABEL_UNKNOWN(
            "PD-1612",
            refused(),
            "key matching the label was not found in the PD, store label key: %s ",
            Hints.LABELS),
    HEARTBEAT_WITHOUT_STATS(
            "PD-1613", unknown(), "invalid store heartbeat command, but %s", Hints.STORE_BUG),
    CLUSTER_META_MISMATCH(
            "PD-1614",
            refused(),
            "invalid cluster %s, mismatch cluster id %s",
            "use the cluster id that GetMembers returns"),

    // Errors on heartbeat streams.
    REPORT_STORE_NOT_FOUND("PD-1621", unknown(), "invalid store ID %s, not found", Hints.STORE),
    REPORT_INVALID("PD-1622", refused(), "invalid request region, %s", Hints.STORE_BUG),
    REPORT_WITHOUT_PEERS(
            "PD-1623", refused(), "invalid region, zero region peer count: %s", Hints.STORE_BUG),
    REGION_STALE(
            "PD-1624",
            refused(),
            "region is stale: region %s origin %s",
            "no action needed: a newer leader of the region has already sent a heartbeat"),
    // The message of Go's io.EOF, which PD returns when the client half-closes a stream.
    STREAM_HALF_CLOSED(
            "PD-1625", unknown(), "EOF", "no action needed: the store closed its stream"),

    // Region synchronization from the leader to followers.
    SYNC_REPLACED(
            "PD-1626",
            unavailable(),
            "region syncer stream closed",
            "no action needed: the member has opened a newer stream"),
    SYNC_STOPPED(
            "PD-1627",
            unavailable(),
            "region syncer stopped",
            "reconnect to the new leader, which GetMembers returns"),

    // Errors of region lookups.
    REGION_NOT_FOUND(
            "PD-1631",
            ErrorForm.header(ErrorType.REGION_NOT_FOUND, 404),
            "region not found",
            "this follower cannot look up the region: send the request to the leader"),
    RANGES_OVERLAP("PD-1632", refused(), "invalid key range, ranges overlapped", Hints.RANGES),
    RANGE_BACKWARDS("PD-1633", refused(), "invalid key range, start key > end key", Hints.RANGES),
    HOLE_BETWEEN_REGIONS(
            "PD-1634",
            hole(),
            "key range[%s, %s) found a hole region between region[%s, %s) and region[%s, %s)",
            Hints.HOLE),
    HOLE_AFTER_REGIONS(
            "PD-1635",
            hole(),
            "key range[%1$s, %2$s) found a hole region in the last, the last scanned region is"
                    + " [%3$s, %4$s), [%4$s, %2$s) is missing",
            Hints.HOLE),

    // Splits requested by stores.
    SPLIT_WITHOUT_REGION(
            "PD-1641",
            ErrorForm.header(ErrorType.REGION_NOT_FOUND, 400),
            "missing region for split",
            Hints.STORE_BUG),
    BATCH_SPLIT_UNKNOWN(
            "PD-1642",
            ErrorForm.header(ErrorType.INCOMPATIBLE_VERSION, 400),
            "batch_split incompatible with current cluster version %s",
            "upgrade the oldest store; in a new cluster, wait for the first PutStore,"
                    + " which sets the cluster version"),
    SCHEDULING_HALTED(
            "PD-1643",
            refused().named("cluster:ErrSchedulingIsHalted"),
            "scheduling is halted",
            "set halt-scheduling to false, or wait for the running unsafe recovery to" + " finish"),
    SPLIT_DISABLED(
            "PD-1644",
            refused().named("scheduler:ErrSchedulerTiKVSplitDisabled"),
            "tikv split region disabled",
            "set enable-tikv-split-region to true"),
    SPLIT_REGION_UNKNOWN(
            "PD-1645",
            refused(),
            "region not found, request region: %s",
            "no action needed: the store retries after its next region heartbeat"),
    SPLIT_EPOCH_OLD(
            "PD-1646",
            refused(),
            "invalid region epoch, request: %s, current: %s",
            "no action needed: a newer leader of the region has already sent a heartbeat"),
    SPLIT_PAUSED(
            "PD-1648",
            refused(),
            "region split is paused by replication mode",
            "check the replication mode status to see why splits are paused"),
    SPLIT_OF_GROUP(
            "PD-1649",
            refused(),
            "cannot split affinity region",
            "automatic splits are off in an affinity group: split manually, or delete the group"),
    SPLIT_REPORT_INVALID("PD-1647", refused(), "invalid split region", Hints.STORE_BUG),

    // Errors about operators. One message contains a literal "%d", because PD sends it with the
    // placeholder unfilled.
    OPERATOR_NOT_FOUND(
            "PD-1661",
            ErrorForm.header(ErrorType.REGION_NOT_FOUND, 404),
            "Not Found",
            "the region has no running operator, and none finished in the last ten minutes"),
    OPERATOR_REGION_UNKNOWN(
            "PD-1662",
            ErrorForm.header(ErrorType.REGION_NOT_FOUND, 404),
            "region %%d not found",
            Hints.REGION),
    SCATTER_REGION_UNKNOWN(
            "PD-1663",
            unknown().named("region:ErrRegionNotFound"),
            "region %s not found",
            Hints.REGION),
    SCATTER_NOTHING(
            "PD-1664", unknown().named("scatter:ErrEmptyRegion"), "empty region", Hints.REGION),
    OPERATOR_REFUSED(
            "PD-1665",
            unknown(),
            "%s",
            "retry when the region is fully replicated and is not changing"),
    OPERATOR_NOT_ADDED(
            "PD-1666",
            refused(),
            "operator canceled because cannot add an operator to the execute queue",
            "the region already has an operator: retry later"),

    // Min resolved TS and external timestamp.
    RESOLVED_STORE_NOT_FOUND(
            "PD-1651", unknown().named("core:ErrStoreNotFound"), "store %s not found", Hints.STORE),
    EXTERNAL_TIMESTAMP_AHEAD(
            "PD-1652",
            invalidValue(),
            "the external timestamp should not be larger than global ts",
            Hints.EXTERNAL),
    EXTERNAL_TIMESTAMP_BACKWARDS(
            "PD-1653",
            invalidValue(),
            "the external timestamp should be larger than current external timestamp",
            Hints.EXTERNAL),
    EXTERNAL_TIMESTAMP_TOO_EARLY(
            "PD-1654",
            invalidValue().named("cluster:ErrNotBootstrapped"),
            "TiKV cluster not bootstrapped, please start TiKV first",
            "start a TiKV store; the first store bootstraps the cluster");

    private final ErrorDefinition definition;

    ClusterErrors(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    private static ErrorForm unavailable() {
        return ErrorForm.grpc(UNAVAILABLE, 503);
    }

    private static ErrorForm unknown() {
        return ErrorForm.grpc(UNKNOWN, 400);
    }

    private static ErrorForm invalidValue() {
        return ErrorForm.header(ErrorType.INVALID_VALUE, 400);
    }

    private static ErrorForm hole() {
        return ErrorForm.header(ErrorType.REGIONS_NOT_CONTAIN_ALL_KEY_RANGE, 404)
                .named("region:ErrRegionNotAdjacent");
    }

    private static ErrorForm refused() {
        return ErrorForm.header(ErrorType.UNKNOWN, 400);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static final class Hints {
        static final String STORE = "list the store ids with 'pdctl store'";
        static final String STORE_BUG =
                "the store sent a malformed request: check its version and its log";
        static final String REGION = "list the region ids with 'pdctl region'";
        static final String RANGES = "send non-overlapping ranges in ascending key order";
        static final String HOLE =
                "a region in this range has sent no heartbeat: check for stores that are down";
        static final String EXTERNAL =
                "the external timestamp must increase and not exceed the current TSO,"
                        + " and all regions must be replicated";
        static final String ADDRESS =
                "give the store a unique address, or remove the store that used it before";
        static final String LABELS =
                "strictly-match-label is enabled: give the store exactly the labels in"
                        + " location-labels";
    }
}
