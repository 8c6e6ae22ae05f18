package org.pdtoolkit.wire;

import io.grpc.Status;
import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * The catalogue of errors that clients can receive. Each error has one entry, and its message is
 * written only here.
 *
 * <p>Messages are part of the wire contract: PD and etcd clients match on phrases such as {@code
 * not leader}, {@code is not leader} and {@code mismatch cluster id}. A message is a {@link
 * java.util.Formatter} pattern. Ids are passed as strings because they are unsigned.
 *
 * <p>An error is sent as a gRPC status, inside a response header ({@link #header()} is not {@code
 * OK}), or as an HTTP response. That form is part of the contract too. The adapters map errors of
 * the lower layers to entries with exhaustive switches.
 *
 * <p>The {@code ETCD_*} entries are the errors that etcd clients know. Their {@link #httpStatus} is
 * the status that the JSON gateway returns.
 *
 * <p>{@link ClusterErrors}, {@link ConfigErrors}, {@link DataErrors}, {@link GroupErrors} and
 * {@link RequestErrors} list further errors by subject.
 */
public enum ErrorCatalogue implements ErrorRow {
    // Leadership and request forwarding.
    NOT_LEADER("PD-1001", grpc(Status.Code.UNAVAILABLE, 503), "not leader", Hints.ASK_LEADER),
    SERVER_NOT_STARTED(
            "PD-1002",
            grpc(Status.Code.UNAVAILABLE, 500).named("server:ErrServerNotStarted"),
            "server not started",
            "wait until the node has joined the cluster; its log shows the progress"),
    CLUSTER_ID_MISMATCH(
            "PD-1003",
            grpc(Status.Code.FAILED_PRECONDITION, 412),
            "mismatch cluster id, need %s but got %s",
            "the client or store belongs to another cluster: check its PD endpoints"),
    CLUSTER_ID_NOT_READY(
            "PD-1004",
            header(ErrorType.NOT_BOOTSTRAPPED, 503),
            "cluster id is not ready",
            "wait until the cluster has elected its first leader"),
    REDIRECT_TO_NOT_LEADER(
            "PD-1005",
            grpc(Status.Code.UNAVAILABLE, 500).named("apiutil:ErrRedirectToNotLeader"),
            "redirect to not leader",
            "the leader changed during the request: retry"),
    REDIRECT_NO_LEADER(
            "PD-1006",
            grpc(Status.Code.UNAVAILABLE, 503).named("apiutil:ErrRedirectNoLeader"),
            "redirect finds no leader",
            "no PD leader was elected in time: check with 'pdctl health' that a"
                    + " majority of members is up, then retry"),
    REDIRECT_FAILED(
            "PD-1007",
            grpc(Status.Code.UNAVAILABLE, 500).named("apiutil:ErrRedirect"),
            "redirect failed",
            "this member cannot reach the leader's client URLs, or the leader has"
                    + " just failed: check 'pdctl health', and whether a write took effect,"
                    + " before you retry"),
    LEADER_NIL(
            "PD-1008",
            grpc(Status.Code.UNAVAILABLE, 503).named("server:ErrLeaderNil"),
            "leader is nil",
            "the cluster has no PD leader: check with 'pdctl health' that a majority"
                    + " of members is up, then retry"),
    FORWARD_HOST_NOT_LEADER(
            "PD-1009",
            grpc(Status.Code.INVALID_ARGUMENT, 400),
            "forwarded host %s is not a client URL of the PD leader: pd is not leader of cluster",
            Hints.ASK_LEADER),
    FOLLOWER_READ_NOT_ASKED(
            "PD-1010",
            grpc(Status.Code.UNAVAILABLE, 503),
            "not leader and follower handling not allowed",
            "send the request to the leader, or set pd-allow-follower-handle"),
    LOADING_REGIONS(
            "PD-1011",
            header(ErrorType.UNKNOWN, 503),
            "the leader is loading its regions",
            "wait for the load; 'pdctl explain leader' shows its progress"),

    // Errors of timestamp allocation (TSO).
    TSO_NOT_LEADER("PD-1101", tso(), "requested pd is not leader of cluster", Hints.ASK_LEADER),
    TSO_NOT_LEADER_ANYMORE("PD-1102", tso(), "requested is not leader anymore", Hints.ASK_LEADER),
    TSO_NOT_READY(
            "PD-1103",
            tso(),
            "timestamp in memory isn't initialized",
            "the new PD leader is still initializing its timestamp allocator: retry"),
    TSO_EXHAUSTED(
            "PD-1104",
            tso(),
            "generate tso maximum number of retries exceeded",
            "more than 2^18 timestamps were requested per update interval, or the disk"
                    + " is too slow"),
    TSO_COUNT_ZERO(
            "PD-1105", tso(), "tso count should be positive", "request at least one timestamp"),
    TSO_COUNT_TOO_LARGE(
            "PD-1106",
            tso(),
            "tso count %s is larger than the maximum 262144",
            "split the request: at most 2^18 timestamps fit into one millisecond"),
    TSO_NOT_AGREED(
            "PD-1107",
            tso(),
            "global tso allocator maximum number of retries exceeded",
            "a local TSO allocator does not respond: retry, or transfer the allocator"
                    + " to another member"),
    ALLOCATOR_NOT_FOUND(
            "PD-1108",
            new ErrorForm(
                    Status.Code.UNKNOWN,
                    ErrorType.OK,
                    500,
                    "tso:ErrGetAllocator",
                    "get allocator failed, "),
            "%s allocator not found, generate timestamp failed",
            "no member with enable-local-tso has this dc-location as its zone label"),
    NOT_ALLOCATOR(
            "PD-1109",
            tso(),
            "requested pd is not leader of %s allocator",
            "send the request to the allocator leader that GetMembers returns for this"
                    + " dc-location"),
    SENDER_NOT_LEADER(
            "PD-1110",
            grpc(Status.Code.FAILED_PRECONDITION, 412),
            "mismatch leader id, need %s but got %s",
            "only the PD leader may send this request"),
    DC_LOCATION_NOT_FOUND(
            "PD-1111",
            header(ErrorType.UNKNOWN, 500),
            "dc-location %s is not found",
            "no member with enable-local-tso has this dc-location as its zone label"),
    TOO_MANY_DC_LOCATIONS(
            "PD-1112",
            header(ErrorType.UNKNOWN, 500),
            "the number of dc-location meets the upper limit",
            "at most 15 dc-locations can use local TSO over the lifetime of a cluster"),

    // Bootstrap errors, in the order in which a request is validated.
    NOT_BOOTSTRAPPED(
            "PD-1201",
            header(ErrorType.NOT_BOOTSTRAPPED, 500),
            "cluster is not bootstrapped",
            Hints.BOOTSTRAP),
    CLUSTER_NOT_BOOTSTRAPPED(
            "PD-1202",
            header(ErrorType.NOT_BOOTSTRAPPED, 500).named("cluster:ErrNotBootstrapped"),
            "TiKV cluster not bootstrapped, please start TiKV first",
            Hints.BOOTSTRAP),
    ALREADY_BOOTSTRAPPED(
            "PD-1203",
            header(ErrorType.ALREADY_BOOTSTRAPPED, 409),
            "cluster is already bootstrapped",
            "register the store with the existing cluster instead"),
    BOOTSTRAP_STORE_MISSING(
            "PD-1204", badBootstrap(), "missing store meta for bootstrap %s", Hints.STORE_BUG),
    BOOTSTRAP_STORE_ID_ZERO("PD-1205", badBootstrap(), "invalid zero store id", Hints.STORE_BUG),
    BOOTSTRAP_REGION_MISSING(
            "PD-1206", badBootstrap(), "missing region meta for bootstrap %s", Hints.STORE_BUG),
    BOOTSTRAP_KEY_RANGE(
            "PD-1207",
            badBootstrap(),
            "invalid first region key range, must all be empty for bootstrap %s",
            Hints.STORE_BUG),
    BOOTSTRAP_REGION_ID_ZERO("PD-1208", badBootstrap(), "invalid zero region id", Hints.STORE_BUG),
    BOOTSTRAP_PEER_COUNT(
            "PD-1209",
            badBootstrap(),
            "invalid first region peer count %s, must be 1 for bootstrap %s",
            Hints.STORE_BUG),
    BOOTSTRAP_PEER_STORE(
            "PD-1210",
            badBootstrap(),
            "invalid peer store id %s != %s for bootstrap %s",
            Hints.STORE_BUG),
    BOOTSTRAP_PEER_ID_ZERO("PD-1211", badBootstrap(), "invalid zero peer id", Hints.STORE_BUG),

    // Conditional writes, id allocation and members.
    TXN_CONFLICT(
            "PD-1301",
            header(ErrorType.UNKNOWN, 500).named("etcd:ErrEtcdTxnConflict"),
            "etcd transaction failed, conflicted and rolled back",
            "another member or client made a conflicting change: check the state and retry"),
    ID_EXHAUSTED(
            "PD-1302",
            header(ErrorType.UNKNOWN, 500).named("idalloc:ErrIDExhausted"),
            "id exhausted",
            "the request asks for too many ids, or contains an id that is too large"
                    + " for the id allocator: check its counts and ids"),
    MEMBER_NOT_FOUND(
            "PD-1303",
            grpc(Status.Code.NOT_FOUND, 404),
            "not found, pd: %s",
            "list the member names with 'pdctl member'"),
    NO_TRANSFEREE(
            "PD-1304",
            grpc(Status.Code.FAILED_PRECONDITION, 500),
            "no valid pd to transfer etcd leader",
            "choose another member that is up and is not a learner; 'pdctl member"
                    + " list' shows the members"),
    BAD_LEADER_PRIORITY(
            "PD-1305",
            grpc(Status.Code.INVALID_ARGUMENT, 400),
            "bad format leader priority",
            "send {\"leader-priority\": <number>}"),
    MEMBER_NOT_REMOVED(
            "PD-1306",
            header(ErrorType.UNKNOWN, 500).named("etcd:ErrEtcdMemberRemove"),
            "%1$s: %1$s",
            "check the member id with 'pdctl member' and the quorum with 'pdctl health'"),
    BAD_MEMBER_ID(
            "PD-1307",
            grpc(Status.Code.INVALID_ARGUMENT, 400),
            "strconv.ParseUint: parsing \"%s\": %s",
            "use a decimal member id from 'pdctl member'"),
    PLACEMENT_FAILED(
            "PD-1399", header(ErrorType.UNKNOWN, 500), "%s", "see the leader's log for details"),

    // HTTP requests.
    BAD_JSON(
            "PD-1401",
            grpc(Status.Code.INVALID_ARGUMENT, 400),
            "%s",
            "send a JSON body in the format that this endpoint expects"),
    RATE_LIMIT(
            "PD-1406",
            grpc(Status.Code.RESOURCE_EXHAUSTED, 429).named("server:ErrRateLimitExceeded"),
            "rate limit exceeded",
            "an administrator has set a rate limit for these requests: retry later"),
    BODY_TOO_LARGE(
            "PD-1402",
            grpc(Status.Code.RESOURCE_EXHAUSTED, 413),
            "request body is larger than %s bytes",
            "split the request"),
    GATEWAY_PATH_UNKNOWN(
            "PD-1403",
            grpc(Status.Code.NOT_FOUND, 404),
            "Not Found",
            "the JSON gateway has no such path; its paths are etcd's, such as" + " /v3/kv/range"),
    GATEWAY_METHOD_WRONG(
            "PD-1404",
            grpc(Status.Code.UNIMPLEMENTED, 501),
            "Method Not Allowed",
            "use POST for the JSON gateway"),
    HOST_NOT_ALLOWED(
            "PD-1405",
            grpc(Status.Code.PERMISSION_DENIED, 421),
            "host %s is not in --host-whitelist",
            "add the host to --host-whitelist, or use a listed address"),

    // Proxy mode.
    PROXY_NO_ENDPOINT(
            "PD-1501",
            grpc(Status.Code.UNAVAILABLE, 503),
            "httpproxy: zero endpoints currently available",
            "the proxy cannot reach any member; its log shows the URLs that it tried"),
    PROXY_NO_ANSWER(
            "PD-1502",
            grpc(Status.Code.UNAVAILABLE, 502),
            "httpproxy: unable to get response from %s endpoint(s)",
            "check that the members are up and that the proxy can reach their client URLs"),
    PROXY_READ_ONLY(
            "PD-1503",
            grpc(Status.Code.PERMISSION_DENIED, 501),
            "this proxy is read-only and does not forward %s",
            "send writes to a member, or to a proxy started with --proxy on"),

    // The key-value store, with etcd's messages.
    ETCD_KEY_EMPTY(
            "PD-2001",
            invalid(),
            "etcdserver: key is not provided",
            "send a key that is not empty"),
    ETCD_KEY_NOT_FOUND(
            "PD-2002",
            invalid(),
            "etcdserver: key not found",
            "ignore_value and ignore_lease need an existing key"),
    ETCD_VALUE_PROVIDED(
            "PD-2003",
            invalid(),
            "etcdserver: value is provided",
            "send either a value or ignore_value"),
    ETCD_LEASE_PROVIDED(
            "PD-2004",
            invalid(),
            "etcdserver: lease is provided",
            "send either a lease or ignore_lease"),
    ETCD_TOO_MANY_OPS(
            "PD-2005",
            invalid(),
            "etcdserver: too many operations in txn request",
            "split the transaction"),
    ETCD_DUPLICATE_KEY(
            "PD-2006",
            invalid(),
            "etcdserver: duplicate key given in txn request",
            "write each key only once in a branch of the transaction"),
    ETCD_COMPACTED(
            "PD-2007",
            grpc(Status.Code.OUT_OF_RANGE, 400),
            "etcdserver: mvcc: required revision has been compacted",
            "read at a newer revision"),
    ETCD_FUTURE_REVISION(
            "PD-2008",
            grpc(Status.Code.OUT_OF_RANGE, 400),
            "etcdserver: mvcc: required revision is a future revision",
            "use revision 0 to read the latest revision"),
    ETCD_LEASE_NOT_FOUND(
            "PD-2009",
            grpc(Status.Code.NOT_FOUND, 404),
            "etcdserver: requested lease not found",
            "the lease has expired or was revoked: grant a new one"),
    ETCD_LEASE_EXISTS(
            "PD-2010",
            precondition(),
            "etcdserver: lease already exists",
            "request the lease with id 0, so that the server chooses an unused id"),
    ETCD_LEASE_TTL_TOO_LARGE(
            "PD-2011",
            grpc(Status.Code.OUT_OF_RANGE, 400),
            "etcdserver: too large lease TTL",
            "request a shorter TTL"),
    ETCD_REQUEST_TOO_LARGE(
            "PD-2012",
            invalid(),
            "etcdserver: request is too large",
            "split the request, or raise max-request-bytes"),
    // etcd defines RESOURCE_EXHAUSTED for this error but sends UNKNOWN, which clients expect.
    ETCD_TOO_MANY_REQUESTS(
            "PD-2013",
            unknown(),
            "etcdserver: too many requests",
            "the node is overloaded: retry later"),
    ETCD_NO_LEADER(
            "PD-2014",
            unavailable(),
            "etcdserver: no leader",
            "check with 'pdctl health' that a majority of members is up, then retry"),
    ETCD_BAD_TRANSFEREE(
            "PD-2019",
            precondition(),
            "etcdserver: bad leader transferee",
            "choose a voting member from 'pdctl member'"),
    ETCD_NOT_LEADER("PD-2015", precondition(), "etcdserver: not leader", Hints.ASK_LEADER),
    ETCD_TIMEOUT("PD-2016", unavailable(), "etcdserver: request timed out", Hints.OUTCOME_UNKNOWN),
    ETCD_LEADER_CHANGED(
            "PD-2017", unavailable(), "etcdserver: leader changed", Hints.OUTCOME_UNKNOWN),
    ETCD_STOPPED("PD-2018", unavailable(), "etcdserver: server stopped", Hints.OUTCOME_UNKNOWN),

    // Request validation and storage.
    ETCD_CLIENT_VERSION(
            "PD-2020",
            invalid(),
            "etcdserver: invalid client api version",
            "send client-api-version as valid UTF-8, or not at all"),
    ETCD_SORT_OPTION("PD-2021", invalid(), "etcdserver: invalid sort option", Hints.REQUEST),
    ETCD_NO_SPACE(
            "PD-2022",
            grpc(Status.Code.RESOURCE_EXHAUSTED, 429),
            "etcdserver: mvcc: database space exceeded",
            "delete keys, compact and defragment, or raise quota-backend-bytes; the"
                    + " alarm clears below 90% of the quota"),
    ETCD_WATCH_CANCELED(
            "PD-2023", canceled(), "etcdserver: watch canceled", "open the watch again"),

    // Errors of etcd membership changes.
    ETCD_MEMBER_EXISTS(
            "PD-2024",
            precondition(),
            "etcdserver: member ID already exist",
            "the id collides with a member added in the same second: retry"),
    ETCD_PEER_URL_EXISTS(
            "PD-2025",
            precondition(),
            "etcdserver: Peer URLs already exists",
            "choose peer URLs that no other member has"),
    // etcd defines FAILED_PRECONDITION for this error but sends UNKNOWN.
    ETCD_NOT_ENOUGH_STARTED(
            "PD-2026",
            unknown(),
            "etcdserver: re-configuration failed due to not enough started members",
            "the change would leave too few started members for a quorum: start the"
                    + " members that were added but never ran, or remove them"),
    ETCD_MEMBER_URLS(
            "PD-2027",
            invalid(),
            "etcdserver: given member URLs are invalid",
            "send peer URLs with a scheme, a host and a port, such as" + " http://10.0.0.1:2380"),
    ETCD_MEMBER_NOT_FOUND(
            "PD-2028",
            grpc(Status.Code.NOT_FOUND, 404),
            "etcdserver: member not found",
            "list the members with 'pdctl member list' or 'etcdctl member list'"),
    ETCD_NOT_LEARNER(
            "PD-2029",
            precondition(),
            "etcdserver: can only promote a learner member",
            "no action needed: the member is already a voter"),
    ETCD_LEARNER_NOT_READY(
            "PD-2030",
            precondition(),
            "etcdserver: can only promote a learner member which is in sync with leader",
            "wait until the learner has caught up"),
    ETCD_TOO_MANY_LEARNERS(
            "PD-2031",
            precondition(),
            "etcdserver: too many learner members in cluster",
            "promote or remove a learner first, or raise max-learners"),
    ETCD_CLUSTER_ID_MISMATCH(
            "PD-2032",
            precondition(),
            "etcdserver: cluster ID mismatch",
            "the peer belongs to another cluster"),

    // Users and roles.
    ETCD_ROOT_USER_MISSING(
            "PD-2033", precondition(), "etcdserver: root user does not exist", "add the user root"),
    ETCD_ROOT_ROLE_MISSING(
            "PD-2034",
            precondition(),
            "etcdserver: root user does not have root role",
            "grant the role root to the user root"),
    ETCD_USER_EXISTS(
            "PD-2035",
            precondition(),
            "etcdserver: user name already exists",
            "choose another name; 'etcdctl user list' shows the users"),
    ETCD_USER_EMPTY(
            "PD-2036",
            invalid(),
            "etcdserver: user name is empty",
            "send a user name, or a token if authentication is enabled"),
    ETCD_USER_NOT_FOUND(
            "PD-2037",
            precondition(),
            "etcdserver: user name not found",
            "list the users with 'etcdctl user list'"),
    ETCD_ROLE_EXISTS(
            "PD-2038",
            precondition(),
            "etcdserver: role name already exists",
            "choose another name; 'etcdctl role list' shows the roles"),
    ETCD_ROLE_NOT_FOUND(
            "PD-2039",
            precondition(),
            "etcdserver: role name not found",
            "list the roles with 'etcdctl role list'"),
    ETCD_ROLE_EMPTY("PD-2040", invalid(), "etcdserver: role name is empty", Hints.REQUEST),
    ETCD_AUTH_FAILED(
            "PD-2041",
            invalid(),
            "etcdserver: authentication failed, invalid user ID or password",
            "check the user name and password"),
    ETCD_PERMISSION_NOT_GIVEN(
            "PD-2042", invalid(), "etcdserver: permission not given", Hints.REQUEST),
    ETCD_PERMISSION_DENIED(
            "PD-2043",
            grpc(Status.Code.PERMISSION_DENIED, 403),
            "etcdserver: permission denied",
            "authenticate as an etcd user that has a role with this permission"),
    ETCD_ROLE_NOT_GRANTED(
            "PD-2044",
            precondition(),
            "etcdserver: role is not granted to the user",
            "list the user's roles with 'etcdctl user get'"),
    ETCD_PERMISSION_NOT_GRANTED(
            "PD-2045",
            precondition(),
            "etcdserver: permission is not granted to the role",
            "list the role's permissions with 'etcdctl role get'"),
    ETCD_AUTH_NOT_ENABLED(
            "PD-2046",
            precondition(),
            "etcdserver: authentication is not enabled",
            "send the request without credentials"),
    ETCD_INVALID_TOKEN(
            "PD-2047",
            grpc(Status.Code.UNAUTHENTICATED, 401),
            "etcdserver: invalid auth token",
            "authenticate again"),
    ETCD_AUTH_MANAGEMENT(
            "PD-2048", invalid(), "etcdserver: invalid auth management", Hints.REQUEST),
    ETCD_AUTH_OLD_REVISION(
            "PD-2049",
            invalid(),
            "etcdserver: revision of auth store is old",
            "authenticate again"),

    // etcd errors about the health and version of the cluster.
    ETCD_NOT_CAPABLE(
            "PD-2050",
            precondition(),
            "etcdserver: not capable",
            "wait until the cluster has agreed on its version"),
    ETCD_TIMEOUT_LEADER_FAILED(
            "PD-2051",
            unavailable(),
            "etcdserver: request timed out, possibly due to previous leader failure",
            Hints.OUTCOME_UNKNOWN),
    ETCD_TIMEOUT_CONNECTION_LOST(
            "PD-2052",
            unavailable(),
            "etcdserver: request timed out, possibly due to connection lost",
            Hints.OUTCOME_UNKNOWN),
    ETCD_TIMEOUT_APPLY(
            "PD-2053",
            unavailable(),
            "etcdserver: request timed out, waiting for the applied index took too long",
            "the member is lagging behind: try another member"),
    ETCD_UNHEALTHY(
            "PD-2054",
            unavailable(),
            "etcdserver: unhealthy cluster",
            "the other members must have been connected for five seconds: check"
                    + " 'pdctl health', then retry"),
    ETCD_CORRUPT(
            "PD-2055",
            grpc(Status.Code.DATA_LOSS, 500),
            "etcdserver: corrupt cluster",
            "a member's data is inconsistent: replace that member, then disarm the alarm"),
    ETCD_LEARNER(
            "PD-2056",
            precondition(),
            "etcdserver: rpc not supported for learner",
            "send the request to a voting member"),
    ETCD_DOWNGRADE_FORMAT(
            "PD-2057",
            invalid(),
            "etcdserver: wrong downgrade target version format",
            "use the format major.minor"),
    ETCD_DOWNGRADE_TARGET(
            "PD-2058",
            invalid(),
            "etcdserver: invalid downgrade target version",
            "pd-node implements one version of the etcd API and accepts no downgrade" + " target"),
    ETCD_DOWNGRADE_NO_VERSION(
            "PD-2059",
            precondition(),
            "etcdserver: cluster version not found during downgrade",
            "wait until the cluster has agreed on its version"),
    ETCD_DOWNGRADE_RUNNING(
            "PD-2060",
            precondition(),
            "etcdserver: cluster has a downgrade job in progress",
            "cancel the running downgrade first"),
    ETCD_DOWNGRADE_NONE(
            "PD-2061",
            precondition(),
            "etcdserver: no inflight downgrade job",
            "no action needed: there is no downgrade to cancel"),
    ETCD_CANCELED("PD-2062", canceled(), "etcdserver: request canceled", Hints.OUTCOME_UNKNOWN),
    ETCD_DEADLINE_EXCEEDED(
            "PD-2063", deadline(), "etcdserver: context deadline exceeded", Hints.OUTCOME_UNKNOWN),

    // etcd errors that lack the "etcdserver:" prefix or have no gRPC code of their own. Clients
    // recognize them only by their message.
    ETCD_STREAM_SORT(
            "PD-2064",
            unimplemented(),
            "RangeStream does not support custom sort orders",
            "sort in the client, or use Range"),
    ETCD_STREAM_FILTER(
            "PD-2065",
            unimplemented(),
            "RangeStream does not support revision filters",
            "filter in the client, or use Range"),
    ETCD_NO_PASSWORD_USER(
            "PD-2066",
            unknown(),
            "auth: authentication failed, password was given for no password user",
            "this user can authenticate only with a client certificate"),
    ETCD_TRANSFER_TIMEOUT(
            "PD-2067",
            unknown(),
            "etcdserver: request timed out, leader transfer took too long",
            "check which member is the leader, then retry"),
    ETCD_UNKNOWN_METHOD("PD-2068", unknown(), "etcdserver: unknown method", Hints.REQUEST),
    ETCD_ELECTION_NO_LEADER(
            "PD-2069", unknown(), "election: no leader", "no candidate has won this election yet"),
    ETCD_ELECTION_NOT_LEADER(
            "PD-2070",
            unknown(),
            "election: not leader",
            "the leadership was lost: campaign again"),
    ETCD_ELECTION_LEADER_MISSING(
            "PD-2071", unknown(), "\"leader\" field must be provided", Hints.REQUEST),
    ETCD_DEADLINE(
            "PD-2072",
            deadline(),
            "context deadline exceeded",
            "no leader accepted the write in time, so nothing was written: check with"
                    + " 'pdctl health' that a majority of members is up, then retry"),
    ETCD_MESSAGE_TOO_LARGE(
            "PD-2073",
            grpc(Status.Code.RESOURCE_EXHAUSTED, 429),
            "grpc: received message larger than max (%s vs. %s)",
            "split the request"),
    // The message of the bcrypt library that etcd uses.
    PASSWORD_TOO_LONG(
            "PD-2074",
            unknown(),
            "bcrypt: password length exceeds 72 bytes",
            "choose a shorter password"),
    // Errors specific to pd-node. etcd crashes on these requests.
    ALARM_UNKNOWN("PD-2075", invalid(), "etcdserver: unknown alarm or alarm action", Hints.REQUEST),
    ANSWER_TOO_LARGE(
            "PD-2076",
            grpc(Status.Code.RESOURCE_EXHAUSTED, 429),
            "etcdserver: the response is too large for this member's memory; request"
                    + " fewer keys at a time",
            "paginate with a limit, or use RangeStream");

    private final ErrorDefinition definition;

    ErrorCatalogue(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static ErrorForm grpc(Status.Code code, int http) {
        return ErrorForm.grpc(code, http);
    }

    private static ErrorForm header(ErrorType type, int http) {
        return ErrorForm.header(type, http);
    }

    private static ErrorForm tso() {
        return new ErrorForm(
                Status.Code.UNKNOWN,
                ErrorType.OK,
                500,
                "tso:ErrGenerateTimestamp",
                "generate timestamp failed, ");
    }

    private static ErrorForm badBootstrap() {
        return header(ErrorType.UNKNOWN, 400);
    }

    private static ErrorForm precondition() {
        return grpc(Status.Code.FAILED_PRECONDITION, 400);
    }

    private static ErrorForm unavailable() {
        return grpc(Status.Code.UNAVAILABLE, 503);
    }

    private static ErrorForm unknown() {
        return grpc(Status.Code.UNKNOWN, 500);
    }

    private static ErrorForm canceled() {
        return grpc(Status.Code.CANCELLED, 499);
    }

    private static ErrorForm deadline() {
        return grpc(Status.Code.DEADLINE_EXCEEDED, 504);
    }

    private static ErrorForm unimplemented() {
        return grpc(Status.Code.UNIMPLEMENTED, 501);
    }

    private static ErrorForm invalid() {
        return grpc(Status.Code.INVALID_ARGUMENT, 400);
    }

    private static final class Hints {
        static final String ASK_LEADER =
                "send the request to the leader, which 'pdctl member' and GetMembers show";
        static final String STORE_BUG =
                "the store sent a malformed bootstrap request: check its version and its" + " log";
        static final String BOOTSTRAP =
                "a new cluster is bootstrapped by its first TiKV store: start one; in a"
                        + " running cluster, send the request to the PD leader";
        static final String REQUEST = "correct the request";
        static final String OUTCOME_UNKNOWN =
                "a write may or may not have been applied: read the state before retrying";
    }
}
