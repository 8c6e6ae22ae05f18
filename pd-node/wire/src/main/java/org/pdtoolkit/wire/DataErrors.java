package org.pdtoolkit.wire;

import io.grpc.Status;
import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * Catalogue of errors about GC safe points, keyspaces, resource groups and global config. See
 * {@link ErrorCatalogue} for the conventions.
 */
public enum DataErrors implements ErrorRow {
    // Errors about GC safe points and barriers.
    TXN_SAFE_POINT_DECREASES(
            "PD-1701",
            refused("gc:ErrDecreasingTxnSafePoint"),
            "trying to update txn safe point to a smaller value, current value: %s, given: %s",
            Hints.SAFE_POINT),
    GC_SAFE_POINT_DECREASES(
            "PD-1702",
            refused("gc:ErrDecreasingGCSafePoint"),
            "trying to update GC safe point to a smaller value, current value: %s, given: %s",
            Hints.SAFE_POINT),
    GC_SAFE_POINT_BEYOND_TXN(
            "PD-1703",
            refused("gc:ErrGCSafePointExceedsTxnSafePoint"),
            "trying to update GC safe point to a too large value that exceeds the txn safe point,"
                    + " current value: %s, given: %s, current txn safe point: %s",
            "advance the txn safe point first"),
    GC_BARRIER_TOO_LATE(
            "PD-1704",
            refused("gc:ErrGCBarrierTSBehindTxnSafePoint"),
            "trying to set a GC barrier on ts %s which is already behind the txn safe point %s",
            Hints.BARRIER_TS),
    GLOBAL_GC_BARRIER_TOO_LATE(
            "PD-1705",
            refused("gc:ErrGlobalGCBarrierTSBehindTxnSafePoint"),
            "trying to set a global GC barrier on ts %s which is already behind the txn safe point"
                    + " %s of keyspace %s",
            Hints.BARRIER_TS),
    GC_BARRIER_ID_RESERVED(
            "PD-1706",
            refused("gc:ErrReservedGCBarrierID"),
            "trying to set a GC barrier with a barrier ID that is reserved: %s",
            "choose another id"),
    GC_OF_KEYSPACE_UNIFIED(
            "PD-1707",
            refused("gc:ErrGCOnInvalidKeyspace"),
            "trying to manage GC in keyspace %s (id: %s) where keyspace level GC is not enabled",
            "this keyspace uses the cluster-wide safe points: omit the keyspace from the request"),
    GC_COLLECTOR_TTL(
            "PD-1708",
            refused(""),
            "TTL of gc_worker's service safe point must be infinity",
            "send the maximum 64-bit integer as the TTL"),
    INVALID_ARGUMENT(
            "PD-1709",
            refused("common:ErrInvalidArgument"),
            "invalid argument for %s: %s",
            "correct the request"),
    GC_NUMBER_STORED(
            "PD-1710",
            refused("strconv:ErrStrconvParseUint"),
            "parse uint error: strconv.ParseUint: parsing %s: %s",
            "the key does not contain a timestamp: overwrite or delete it"),
    GC_BARRIER_ID_TOO_LONG(
            "PD-1711",
            refused(""),
            "GC barrier or service id has %s bytes, expected at most %s",
            "choose a shorter id"),
    GC_SAFE_POINT_UNREADABLE(
            "PD-1712",
            refused(""),
            "the GC safe point in key %s cannot be parsed: %s",
            "delete the key with etcdctl; the next GC run writes it again"),
    GC_SAFE_POINT_HELD(
            "PD-1713",
            refused(""),
            "the GC safe point is withheld until GC advances it to %s, because PD was restored or"
                    + " forced to a new cluster and its value may be out of date",
            "see 'pdctl gc-state hold'"),
    GC_HOLD_STORES_RUNNING(
            "PD-1714",
            ErrorForm.header(ErrorType.UNKNOWN, 409),
            "stores %s have not restarted since PD's recovery, and may panic on the stored GC safe"
                    + " point",
            "restart these stores, or wait until GC advances the safe point"),
    GC_HOLD_LEADER_NEW(
            "PD-1715",
            ErrorForm.header(ErrorType.UNKNOWN, 409),
            "the PD leader is too new to have heard from every running store",
            "try again in 20 seconds"),
    GC_LOWERED_STORES_RUNNING(
            "PD-1716",
            ErrorForm.header(ErrorType.UNKNOWN, 409),
            "stores %s may be running, and TiKV panics when the GC safe point goes back",
            "stop these stores, and try again 20 seconds later"),
    SAFE_POINT_IN_FUTURE(
            "PD-1717",
            refused(""),
            "safe point %s is above the current timestamp %s, so GC would remove"
                    + " versions that transactions still read",
            "compute the safe point from a timestamp of PD, less the GC life time"),
    GC_BARRIER_BEFORE_RECOVERY(
            "PD-1718",
            refused(""),
            "cannot protect ts %s: PD was restored or forced to a new cluster,"
                    + " and GC may already have removed versions before %s",
            "use a later timestamp. If GC cannot have passed it,"
                    + " restart every store and run 'pdctl gc-state hold release'"),

    // Errors about keyspaces.
    KEYSPACE_NOT_FOUND(
            "PD-1721",
            ErrorForm.header(ErrorType.ENTRY_NOT_FOUND, 500).named("keyspace:ErrKeyspaceNotFound"),
            "keyspace does not exist",
            Hints.KEYSPACES),
    KEYSPACE_EXISTS(
            "PD-1722",
            ErrorForm.header(ErrorType.DUPLICATED_ENTRY, 500).named("keyspace:ErrKeyspaceExists"),
            "keyspace already exists",
            Hints.KEYSPACES),
    KEYSPACE_NAME(
            "PD-1723",
            refused(""),
            "illegal keyspace name %s, should contain only alphanumerical and underline",
            Hints.KEYSPACE_NAME),
    KEYSPACE_NAME_PROTECTED(
            "PD-1724",
            refused(""),
            "illegal keyspace name %s, collides with a protected keyspace name",
            Hints.KEYSPACE_NAME),
    KEYSPACE_ID(
            "PD-1725",
            refused(""),
            "illegal keyspace id %s, larger than spaceID Max %s",
            Hints.KEYSPACE_ID),
    KEYSPACE_ID_PROTECTED(
            "PD-1726",
            refused(""),
            "illegal keyspace id %s, collides with a protected keyspace id",
            Hints.KEYSPACE_ID),
    KEYSPACE_SCAN(
            "PD-1727",
            refused(""),
            "startID of the scan %s exceeds spaceID Max %s",
            Hints.KEYSPACE_ID),
    KEYSPACE_STATE(
            "PD-1728",
            refused(""),
            "cannot change keyspace state from %s to %s",
            "states change one step at a time: enabled, disabled, archived, tombstone;"
                    + " only a disabled keyspace can be enabled again"),
    KEYSPACE_DEFAULT_FIXED(
            "PD-1729",
            refused("keyspace:ErrModifyDefaultKeyspace"),
            "cannot modify default keyspace's state",
            "the default keyspace must stay enabled for clients that do not specify a keyspace"),
    KEYSPACE_CONFIG_STATE(
            "PD-1730",
            refused(""),
            "cannot change config for keyspace with state %s",
            "the config can be changed only while the keyspace is enabled or disabled"),
    KEYSPACE_CONFIG_EXPECTED(
            "PD-1731",
            ErrorForm.header(ErrorType.UNKNOWN, 409)
                    .named("keyspace:ErrKeyspaceConfigPreconditionFailed"),
            "keyspace config precondition failed, %s",
            "another client changed the config: read it again and retry"),
    KEYSPACE_CONFIG_FIXED(
            "PD-1732",
            refused("keyspace:ErrUnsupportedOperationInKeyspace"),
            "%s",
            "this keyspace setting can be set only when the keyspace is created"),
    KEYSPACE_SPLIT_TIMEOUT(
            "PD-1733",
            refused("keyspace:ErrRegionSplitTimeout"),
            "region split timeout",
            "check that the stores are up, or set keyspace.wait-region-split to false"),
    KEYSPACE_INCOMPLETE(
            "PD-1734",
            refused(""),
            "keyspace %s is empty",
            "send both the keyspace's id and its name"),
    KEYSPACE_UNREADABLE(
            "PD-1735",
            refused(""),
            "the stored record %s cannot be parsed: %s",
            "create the keyspace again with its id, name and config"),
    KEYSPACE_TOO_LARGE(
            "PD-1736",
            refused(""),
            "keyspace %s would take %s bytes, expected at most %s",
            "remove entries from its config"),

    // Errors about resource groups.
    RESOURCE_GROUP_NOT_FOUND(
            "PD-1741",
            failed("resourcemanager:ErrGroupNotExists", 404),
            "the %s resource group does not exist",
            Hints.GROUPS),
    RESOURCE_KEYSPACE_NOT_FOUND(
            "PD-1742",
            failed("resourcemanager:ErrKeyspaceNotExists", 404),
            "the keyspace does not exist with id %s",
            Hints.KEYSPACES),
    RESOURCE_KEYSPACE_UNKNOWN(
            "PD-1749",
            failed("resourcemanager:ErrKeyspaceNotExistsByName", 404),
            "keyspace not found with name: %s",
            Hints.KEYSPACES),
    KEYSPACE_UNLIMITED(
            "PD-1750",
            failed("", 404),
            "keyspace manager not found with keyspace name: %s, id: %s",
            "create a resource group in the keyspace first"),
    RESOURCE_GROUP_RESERVED(
            "PD-1743",
            failed("resourcemanager:ErrDeleteReservedGroup", 500),
            "cannot delete reserved group",
            "the default group is required for clients without another resource group"),
    RESOURCE_GROUP_INVALID(
            "PD-1744",
            failed("resourcemanager:ErrInvalidGroup", 500),
            "invalid group settings, please check %s",
            Hints.GROUP_SETTINGS),
    RESOURCE_GROUP_MODE_FIXED(
            "PD-1745",
            failed("", 500),
            "only support reconfigure in same mode, maybe you should delete and create a new one",
            Hints.GROUP_SETTINGS),
    RESOURCE_GROUP_PRIORITY(
            "PD-1746",
            failed("", 500),
            "invalid resource group priority, the value should be in [0,16]",
            Hints.GROUP_SETTINGS),
    RESOURCE_GROUP_WITHOUT_RU(
            "PD-1747",
            failed("", 500),
            "invalid resource group settings, RU mode should set RU settings",
            Hints.GROUP_SETTINGS),
    BACKGROUND_TIFLASH(
            "PD-1748",
            failed("", 500),
            "background and tiflash cannot be true at the same time",
            "the client sent a malformed request"),
    TOKEN_AMOUNT_INVALID(
            "PD-1751",
            failed("", 400),
            "invalid %s: %s, expected a number from %s to %s",
            "correct the request"),
    RESOURCE_GROUP_TOO_LARGE(
            "PD-1752",
            failed("", 400),
            "resource group has %s bytes, expected at most %s",
            "shorten its list of background job types"),
    RESOURCE_GROUP_UNREADABLE(
            "PD-1753",
            failed("", 500),
            "the stored resource group %s cannot be parsed; create it again or delete it",
            "run 'pdctl doctor' to see the key and the parse error"),

    // Global config and watches.
    GLOBAL_CONFIG_PATH(
            "PD-1761",
            ErrorForm.grpc(Status.Code.INVALID_ARGUMENT, 400),
            "global config path %s is not allowed",
            "use /global/config or a path below it"),
    GLOBAL_CONFIG_NOT_FOUND(
            "PD-1762",
            ErrorForm.header(ErrorType.GLOBAL_CONFIG_NOT_FOUND, 404),
            "key %s not found",
            "check the key name, or store the key first"),
    WATCH_COMPACTED(
            "PD-1763",
            ErrorForm.header(ErrorType.DATA_COMPACTED, 410),
            "required watch revision: %s is smaller than current compact/min revision %s.",
            "read the keys again and watch from the returned revision"),
    WATCH_RANGE_EMPTY(
            "PD-1764",
            ErrorForm.grpc(Status.Code.UNKNOWN, 400),
            "mvcc: watcher range is empty",
            "the range end must be greater than the start key"),
    WATCH_ENDED(
            "PD-1765",
            ErrorForm.header(ErrorType.UNKNOWN, 400),
            "watch channel meet other error %s.",
            "correct the request"),
    GLOBAL_CONFIG_NAMES(
            "PD-1766",
            ErrorForm.grpc(Status.Code.INVALID_ARGUMENT, 400),
            "too many global config names: %s, expected at most %s",
            "load the whole path, or split the request"),

    // Errors about malformed HTTP requests.
    BODY_NOT_READ(
            "PD-1781",
            ErrorForm.grpc(Status.Code.INVALID_ARGUMENT, 400).named("gin:ErrBindJSON"),
            "%s",
            "send a JSON body in the format that this endpoint expects"),
    NUMBER_NOT_READ(
            "PD-1782",
            ErrorForm.grpc(Status.Code.INVALID_ARGUMENT, 400),
            "strconv.%s: parsing \"%s\": invalid syntax",
            "send an integer");

    private final ErrorDefinition definition;

    DataErrors(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    private static ErrorForm refused(String name) {
        return ErrorForm.header(ErrorType.UNKNOWN, 500).named(name);
    }

    /** Returns a form that fails the call with a gRPC status instead of a header error. */
    private static ErrorForm failed(String name, int http) {
        return ErrorForm.grpc(Status.Code.UNKNOWN, http).named(name);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static final class Hints {
        static final String SAFE_POINT =
                "safe points cannot decrease: read the current value first";
        static final String KEYSPACES = "list the keyspaces with 'pdctl keyspace list'";
        static final String KEYSPACE_NAME =
                "use 1 to 255 letters, digits, hyphens or underscores; DEFAULT is reserved";
        static final String KEYSPACE_ID = "use a keyspace id from 1 to 16777215";
        static final String GROUPS =
                "list the resource groups with GET /resource-manager/api/v1/config/groups";
        static final String GROUP_SETTINGS =
                "use RU mode, a name of at most 32 characters, and a priority from 0 to 16";
        static final String BARRIER_TS =
                "data at that timestamp may already be garbage-collected: use a newer timestamp";
    }
}
