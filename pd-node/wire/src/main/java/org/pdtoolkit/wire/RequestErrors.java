package org.pdtoolkit.wire;

import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * Catalogue of errors of the HTTP admin API. Some messages have two entries, because PD returns
 * them with two different statuses. See {@link ErrorCatalogue} for the conventions.
 */
public enum RequestErrors implements ErrorRow {
    // General request errors.
    NUMBER(
            "PD-1901",
            refused(400),
            "strconv.%s: parsing \"%s\": %s",
            "send an integer, or true or false for a boolean parameter"),
    URL(
            "PD-1902",
            refused(400),
            "invalid URL escape \"%s\"",
            "encode % as %25 in paths and parameters"),
    QUERY_MISSING(
            "PD-1903",
            refused(400),
            "need query parameters",
            "send the query parameter id or action"),
    QUERY_INVALID(
            "PD-1900",
            refused(400),
            "invalid %s '%s': expected %s",
            "correct this query parameter"),

    FOREIGN_ORIGIN(
            "PD-1407",
            refused(403),
            "origin %s is not allowed: it is neither in --cors nor one of this node's URLs",
            "if you trust the pages of that origin, add it to --cors"),
    WEBSOCKET_HANDSHAKE(
            "PD-1408",
            refused(400),
            "invalid WebSocket handshake",
            "send Connection: Upgrade, Sec-WebSocket-Key and Sec-WebSocket-Version: 13"),

    // Unsafe recovery.
    RECOVERY_RUNNING(
            "PD-1970",
            refused(500).named("unsaferecovery:ErrUnsafeRecoveryIsRunning"),
            "unsafe recovery is running",
            "wait until the recovery finishes, or abort it"),
    RECOVERY_NOT_RUNNING(
            "PD-1971",
            refused(400).named(Hints.RECOVERY),
            "invalid input no ongoing unsafe recovery",
            "there is nothing to abort"),
    RECOVERY_NO_STORE(
            "PD-1972",
            refused(500).named(Hints.RECOVERY),
            "invalid input no store specified",
            "specify the stores that have failed permanently"),
    RECOVERY_STORE_UNKNOWN(
            "PD-1973",
            refused(500).named(Hints.RECOVERY),
            "invalid input store %s doesn't exist",
            Hints.STORES),
    RECOVERY_STORE_CONNECTED(
            "PD-1974",
            refused(500).named(Hints.RECOVERY),
            "invalid input store %s is up and connected",
            "unsafe recovery removes only permanently failed stores: stop the store first"),
    RECOVERY_STORES_UNREGISTERED(
            "PD-1999",
            refused(500).named(Hints.RECOVERY),
            "PD has no record of stores %s, which may hold data that the recovery would replace",
            "restart these stores, so that they register; if they are lost, list them as failed"),
    RECOVERY_NO_SURVIVOR(
            "PD-1998",
            refused(500).named(Hints.RECOVERY),
            "the recovery would leave no TiKV store that is Up and sends heartbeats",
            "check the network between PD and the stores. If all of them are"
                    + " lost, start an empty TiKV store first; to keep an Offline store,"
                    + " run 'pdctl store cancel-delete'"),
    RECOVERY_STORES(
            "PD-1975", refused(400), "Store ids are invalid", "send a list of integer store ids"),
    RECOVERY_OPTION(
            "PD-1976",
            refused(400),
            "%s is invalid",
            "send a timeout as whole seconds, and a flag as true or false"),
    RECOVERY_OPTION_TWICE(
            "PD-1977",
            refused(400),
            "%s is specified multiple times",
            "use only one spelling of the option"),

    // Errors about stores.
    STORE_UNKNOWN(
            "PD-1904",
            refused(500).named("core:ErrStoreNotFound"),
            "store %s not found",
            Hints.STORES),
    STORE_NOT_THERE(
            "PD-1905",
            refused(404).named("core:ErrStoreNotFound"),
            "store %s not found",
            Hints.STORES),
    STORE_GONE(
            "PD-1906",
            refused(410).named("core:ErrStoreRemoved"),
            "store %s has been removed",
            "the store is a tombstone and cannot be changed; to use its host again,"
                    + " start TiKV with an empty data directory"),
    STORE_DESTROYED(
            "PD-1907",
            refused(400).named("core:ErrStoreDestroyed"),
            "store %s has been physically destroyed",
            "the store was deleted with force and cannot rejoin"),
    STORE_NOT_SILENT(
            "PD-1997",
            refused(400),
            "store %s may be running: this PD leader has not missed its heartbeats for 20 s",
            "stop the store and try again 20 seconds later, or delete it without force"),
    STORES_NOT_ENOUGH(
            "PD-1908",
            refused(400).named("core:ErrStoresNotEnough"),
            "can not remove store %s since the number of up stores would be %s while need %s",
            "add a store first, or lower max-replicas"),
    NO_STORE_FOR_LEADERS(
            "PD-1909",
            refused(400).named("core:ErrNoStoreForRegionLeader"),
            "can not remove store %s since there are no extra up store to store the leader",
            "no other store accepts leaders: check the evict-leader-scheduler"),
    MAINTENANCE_INVALID(
            "PD-1990",
            refused(400),
            "invalid %s: expected %s",
            "see 'pdctl store maintenance --help'"),
    MAINTENANCE_UNSAFE(
            "PD-1991",
            refused(409),
            "%s must not stop now: %s",
            "name fewer stores, or wait until the other stores are back and have caught up"),
    MAINTENANCE_OWNED(
            "PD-1992",
            refused(409),
            "store %s is already in maintenance, begun by %s",
            "wait until its owner has ended it; 'pdctl store maintenance' lists it"),
    STORE_INVALID_ID(
            "PD-1910",
            refused(500).named("cluster:ErrInvalidStoreID"),
            "invalid store id %s, not found",
            Hints.STORES),
    STORE_ID("PD-1911", refused(400), "invalid store id: %s", Hints.STORES),
    STORE_STATE(
            "PD-1912",
            refused(400),
            "invalid state %s",
            "the states that can be set are Up and Offline"),
    STORE_STATE_UNKNOWN(
            "PD-1913",
            refused(400),
            "unknown StoreState: %s",
            "the states are Up, Offline, Tombstone, Down and Disconnected"),
    STORE_STATE_NUMBER(
            "PD-1914",
            refused(500),
            "unknown StoreState: %s",
            "the states are 0 (Up), 1 (Offline) and 2 (Tombstone)"),
    TOMBSTONES_LEFT(
            "PD-1915",
            refused(500),
            "failed stores: %s",
            "these stores still have peers: wait until the peers are replaced"),
    LABEL_RESERVED(
            "PD-1916",
            refused(400),
            "label key \"%s\" is reserved",
            "only the store itself can set this label"),
    LABEL_FIXED(
            "PD-1917",
            refused(400),
            "can't modify label key \"%s\"",
            "only the store itself can set this label"),
    LABEL_MISSING(
            "PD-1918",
            refused(500),
            "the label key %s does not exist",
            "list the store's labels with 'pdctl store'"),
    WEIGHT_UNSET(
            "PD-1919", refused(400), "%s weight unset", "send both weights: leader and region"),
    WEIGHT_BAD("PD-1920", refused(400), "bad format %s weight", "send a non-negative number"),
    TTL_DEPRECATED(
            "PD-1921",
            refused(400),
            "ttlSecond is deprecated",
            "set the limit without ttlSecond, and restore it later"),
    LIMIT_VERSION(
            "PD-1922",
            refused(400),
            "current store limit version:%s not support %s limit",
            "these limits apply only after 'pdctl config set store-limit-version v1'"),
    RATE_UNSET(
            "PD-1923",
            refused(400),
            "rate unset",
            "set the field 'rate' to a number of peers per minute"),
    RATE_BAD(
            "PD-1924",
            refused(400),
            "invalid rate which should be larger than 0",
            "set the field 'rate' to a number of peers per minute"),
    TYPE_BAD("PD-1925", refused(400), "bad format type", "the types are add-peer and remove-peer"),
    TYPE_UNKNOWN("PD-1926", refused(400), "unknown type", "the types are add-peer and remove-peer"),
    PROGRESS_MISSING(
            "PD-1927",
            refused(404).named("progress:ErrProgressNotFound"),
            "no progress found for %s",
            "only stores that are preparing or being removed report progress"),

    // Errors about regions.
    REGION_UNKNOWN(
            "PD-1928",
            refused(500).named("region:ErrRegionNotFound"),
            "region %s not found",
            Hints.REGIONS),
    REGION_NOT_THERE(
            "PD-1929",
            refused(404).named("region:ErrRegionNotFound"),
            "region %s not found",
            Hints.REGIONS),
    REGION_ID(
            "PD-1930",
            refused(400).named("region:ErrRegionInvalidID"),
            "invalid region id",
            "send the region id as an integer"),
    REGION_KEY(
            "PD-1931",
            refused(400).named("placement:ErrKeyFormat"),
            "key should be in hex format, but \"%s\" is not an even number of hex digits",
            Hints.HEX),
    RANGE_KEY("PD-1932", refused(400), "%s", Hints.HEX),
    BAD_HEX(
            "PD-1933",
            refused(400),
            "invalid key \"%s\": expected an even number of hex digits",
            Hints.HEX),
    INVALID_PARAMETER(
            "PD-1981",
            refused(400),
            "invalid %s \"%s\": expected %s",
            "/pd/api/v1/openapi.json lists the parameters"),
    REGION_PART(
            "PD-1934",
            refused(400),
            "unknown sub tree region type %s",
            "the types are all, leader, learner, pending and witness"),
    KEY_NOT_TEXT("PD-1935", refused(400), "start_key or end_key is not string", Hints.HEX),
    HEX(
            "PD-1936",
            refused(500).named("hex:ErrHexDecodingString"),
            "decode string %s error",
            Hints.HEX),
    SPLIT_KEYS("PD-1937", refused(400), "%s", "send split_keys as a list of hex-encoded keys"),
    REGIONS_ID(
            "PD-1938",
            refused(500),
            "%s is invalid",
            "send a list of region ids, or start_key and end_key"),

    REGION_IDS(
            "PD-1969",
            refused(400),
            "region_ids is invalid",
            "send region_ids as a list of integers"),

    // Errors about operators.
    OPERATOR_FIELD(
            "PD-1939", refused(400), "%s", "send the operator's name and all of its arguments"),
    OPERATOR_NOT_FOUND(
            "PD-1940",
            refused(500).named("operator:ErrOperatorNotFound"),
            "operator not found",
            "list the running operators with 'pdctl operator show'"),
    OPERATOR_EXISTS(
            "PD-1941",
            refused(500).named("operator:ErrAddOperator"),
            "failed to add operator, maybe already have one",
            "'pdctl operator show' lists the running operators: cancel the region's"
                    + " operator or wait; a store limit can also reject an operator"),
    STORE_UNHEALTHY(
            "PD-1942",
            refused(500).named("core:ErrStoreUnhealthy"),
            "store %s is unhealthy",
            "the store has sent no heartbeat for ten minutes: choose another store"),
    STORE_REMOVED(
            "PD-1943",
            refused(500).named("core:ErrStoreRemoved"),
            "store %s has been removed",
            "choose another store"),
    NO_PEER(
            "PD-1944",
            refused(500),
            "region has no %s in store %s",
            "list the region's peers with 'pdctl region ID'"),
    PEER_EXISTS(
            "PD-1945",
            refused(500),
            "region already has peer in store %s",
            "choose a store that has no peer of this region"),
    ROLES_MISSING(
            "PD-1946",
            refused(500),
            "transfer region without peer role is not supported when placement rules enabled",
            "also send peer_roles, with one role per store"),
    REGION_ABNORMAL(
            "PD-1947",
            refused(500).named("region:ErrRegionAbnormalPeer"),
            "region %s has abnormal peer",
            "wait until its replicas are complete and healthy"),
    REGION_NOT_ADJACENT(
            "PD-1948",
            refused(500).named("region:ErrRegionNotAdjacent"),
            "two regions are not adjacent",
            "only adjacent regions can be merged"),
    SPLIT_POLICY(
            "PD-1949",
            refused(500),
            "check policy %s is not supported",
            "the policies are scan, approximate and usekey"),
    SPLIT_KEY("PD-1950", refused(500), "split key %s is not in hex format", Hints.HEX),
    REGION_HOT(
            "PD-1951",
            refused(500),
            "region %s is a hot region",
            "retry when the region is no longer hot"),

    // Checkers and schedulers.
    CHECKER_UNKNOWN(
            "PD-1952",
            refused(500).named("checker:ErrCheckerNotFound"),
            "checker not found",
            "the checkers are learner, replica, rule, split, merge, joint-state and" + " affinity"),
    PAUSE_MISSING(
            "PD-1953",
            refused(400),
            "missing pause time",
            "set the field 'delay' to the pause in seconds, or to 0 to resume"),
    PAUSE_NEGATIVE(
            "PD-1954",
            refused(400),
            "delay cannot be negative",
            "set the field 'delay' to the pause in seconds, or to 0 to resume"),
    SCHEDULER_FIELD(
            "PD-1955", refused(400), "%s", "send the scheduler's name and all of its arguments"),
    OPTION_MISSING(
            "PD-1978",
            refused(400).named("apiutil:ErrOptionNotExist"),
            "the option %s does not exist",
            "send the option as a string"),
    OPTION_TYPE(
            "PD-1979",
            refused(400).named("apiutil:ErrOptionTypeInvalid"),
            "the type of option %s is invalid",
            "send the option as a string"),
    KEY_RANGES(
            "PD-1980",
            refused(400).named("common:ErrInvalidArgument"),
            "invalid argument for %s: %s",
            "send the same number of comma-separated keys in start-key and end-key"),
    SCHEDULER_RUNNING(
            "PD-1956",
            refused(400),
            "%s is running, please remove it first",
            "the two schedulers cannot run at the same time"),
    SCHEDULER_UNDIAGNOSABLE(
            "PD-1957",
            refused(500).named("diagnostic:ErrSchedulerUndiagnosable"),
            "%s hasn't supported diagnostic",
            "diagnostics are available for balance-leader-scheduler and balance-region-scheduler"),
    DIAGNOSTIC_DISABLED(
            "PD-1958",
            refused(500).named("diagnostic:ErrDiagnosticDisabled"),
            "diagnostic is disabled",
            "set enable-diagnostic to true"),

    // Placement rules and labels.
    RULES_DISABLED(
            "PD-1959",
            refused(412).named("placement:ErrPlacementDisabled"),
            "placement rules feature is disabled",
            "enable them with 'pdctl config placement-rules enable'"),
    RULE_UNKNOWN(
            "PD-1960",
            refused(404).named("placement:ErrRuleNotFound"),
            "rule not found",
            "list the rules with 'pdctl config placement-rules show'"),
    RULE_GROUP_DIFFERS(
            "PD-1961",
            refused(400),
            "group id %s does not match request URI %s",
            "use the same group id in the path and in the body"),
    REGEXP("PD-1962", refused(500), "error parsing regexp: %s", "correct the regular expression"),
    LABEL_RULE_UNKNOWN(
            "PD-1963",
            refused(404).named("region:ErrRegionRuleNotFound"),
            "region label rule not found for id %s",
            "list the region label rules to check the id"),
    KEYSPACE_NOT_THERE(
            "PD-1964",
            refused(400).named("keyspace:ErrKeyspaceNotFound"),
            "keyspace does not exist",
            "list the keyspaces with 'pdctl keyspace list'"),

    // Cluster restore.
    RESTORE_VALUE(
            "PD-1965",
            refused(400),
            "invalid %s value",
            "send tso as a decimal string, and force-use-larger as true or false"),
    TIMESTAMP(
            "PD-1966",
            refused(403).named("tso:ErrResetUserTimestamp"),
            "reset user timestamp failed, the specified ts is %s",
            "set force-use-larger to accept any larger timestamp and ignore a smaller one"),
    REGION_NOT_CACHED(
            "PD-1967", refused(400), "failed to get target region from cache", Hints.REGIONS),
    REGIONS_EMPTY(
            "PD-1968", refused(500).named("scatter:ErrEmptyRegion"), "empty region", Hints.REGIONS);

    private final ErrorDefinition definition;

    RequestErrors(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    private static ErrorForm refused(int http) {
        return ErrorForm.header(ErrorType.UNKNOWN, http);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static final class Hints {
        static final String RECOVERY = "unsaferecovery:ErrUnsafeRecoveryInvalidInput";
        static final String STORES = "list the store ids with 'pdctl store'";
        static final String REGIONS = "list the region ids with 'pdctl region'";
        static final String HEX = "encode keys in hex, two digits per byte";
    }
}
