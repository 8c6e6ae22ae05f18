package org.pdtoolkit.server.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.wire.etcdserverpb.AlarmRequest;
import org.pdtoolkit.wire.etcdserverpb.RequestOp;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

/**
 * Classifies the gRPC methods of the client port as reads or writes. No other code makes this
 * classification.
 *
 * <p>Allocating IDs and keeping a lease alive count as writes; allocating timestamps does not.
 * {@code Authenticate} counts as a read, because nothing could be read without it while
 * authentication is enabled.
 */
final class RpcTable {
    private RpcTable() {}

    /** Whether a method reads or writes, or how to decide that from its request. */
    enum Kind {
        READ,
        WRITE,
        /** A transaction, which is a write if either branch contains a write. */
        TXN,
        /** An alarm request, which is a write unless it only lists alarms. */
        ALARM
    }

    private static final Map<String, Kind> KINDS = new HashMap<>();

    static {
        rows("etcdserverpb.KV", Kind.READ, "Range RangeStream");
        rows("etcdserverpb.KV", Kind.WRITE, "Put DeleteRange Compact");
        rows("etcdserverpb.KV", Kind.TXN, "Txn");
        rows("etcdserverpb.Watch", Kind.READ, "Watch");
        rows("etcdserverpb.Lease", Kind.READ, "LeaseTimeToLive LeaseLeases");
        rows("etcdserverpb.Lease", Kind.WRITE, "LeaseGrant LeaseRevoke LeaseKeepAlive");
        rows("etcdserverpb.Cluster", Kind.READ, "MemberList");
        rows(
                "etcdserverpb.Cluster",
                Kind.WRITE,
                "MemberAdd MemberRemove MemberUpdate MemberPromote");
        rows("etcdserverpb.Maintenance", Kind.READ, "Status Hash HashKV Snapshot");
        rows("etcdserverpb.Maintenance", Kind.WRITE, "Defragment MoveLeader Downgrade");
        rows("etcdserverpb.Maintenance", Kind.ALARM, "Alarm");
        rows(
                "etcdserverpb.Auth",
                Kind.READ,
                "AuthStatus Authenticate UserGet UserList RoleGet RoleList");
        rows(
                "etcdserverpb.Auth",
                Kind.WRITE,
                "AuthEnable AuthDisable UserAdd UserDelete UserChangePassword UserGrantRole"
                        + " UserRevokeRole RoleAdd RoleDelete RoleGrantPermission"
                        + " RoleRevokePermission");
        rows("v3electionpb.Election", Kind.READ, "Leader Observe");
        rows("v3electionpb.Election", Kind.WRITE, "Campaign Proclaim Resign");
        rows("v3lockpb.Lock", Kind.WRITE, "Lock Unlock");
        rows("grpc.health.v1.Health", Kind.READ, "Check Watch");
        rows("diagnosticspb.Diagnostics", Kind.READ, "search_log server_info");
        rows("meta_storagepb.MetaStorage", Kind.READ, "Watch Get");
        rows("meta_storagepb.MetaStorage", Kind.WRITE, "Put Delete");
        rows(
                "pdpb.PD",
                Kind.READ,
                "GetClusterInfo GetMembers Tso IsBootstrapped IsSnapshotRecovering GetStore"
                        + " GetAllStores GetRegion GetPrevRegion GetRegionByID QueryRegion"
                        + " ScanRegions BatchScanRegions GetClusterConfig GetGCSafePoint"
                        + " GetGCSafePointV2 WatchGCSafePointV2 GetAllGCSafePointV2 GetGCState"
                        + " GetAllKeyspacesGCStates SyncRegions GetOperator GetDCLocationInfo"
                        + " LoadGlobalConfig WatchGlobalConfig GetExternalTimestamp GetMinTS");
        rows(
                "pdpb.PD",
                Kind.WRITE,
                "Bootstrap AllocID PutStore StoreHeartbeat RegionHeartbeat AskSplit ReportSplit"
                        + " AskBatchSplit ReportBatchSplit PutClusterConfig ScatterRegion"
                        + " UpdateGCSafePoint UpdateServiceGCSafePoint UpdateGCSafePointV2"
                        + " UpdateServiceSafePointV2 AdvanceGCSafePoint AdvanceTxnSafePoint"
                        + " SetGCBarrier DeleteGCBarrier SetGlobalGCBarrier DeleteGlobalGCBarrier"
                        + " SyncMaxTS SplitRegions SplitAndScatterRegions StoreGlobalConfig"
                        + " ReportBuckets ReportMinResolvedTS SetExternalTimestamp");
    }

    private static void rows(String service, Kind kind, String methods) {
        Arrays.stream(methods.split(" "))
                .forEach(method -> KINDS.put(service + "/" + method, kind));
    }

    /** Returns the full names of all methods in the table. */
    static List<String> methods() {
        return KINDS.keySet().stream().sorted().toList();
    }

    /**
     * Returns the kind of a method. Unknown methods count as writes.
     *
     * @param fullMethodName {@code service/method}
     */
    static Kind kind(String fullMethodName) {
        return KINDS.getOrDefault(fullMethodName, Kind.WRITE);
    }

    /** Returns whether a request is a write. An unparsable request counts as a write. */
    static boolean writes(Kind kind, byte[] request) {
        try {
            return switch (kind) {
                case READ -> false;
                case WRITE -> true;
                case TXN -> writes(TxnRequest.parseFrom(request));
                case ALARM ->
                        AlarmRequest.parseFrom(request).getAction() != AlarmRequest.AlarmAction.GET;
            };
        } catch (InvalidProtocolBufferException e) {
            return true;
        }
    }

    private static boolean writes(TxnRequest txn) {
        return txn.getSuccessList().stream().anyMatch(RpcTable::writes)
                || txn.getFailureList().stream().anyMatch(RpcTable::writes);
    }

    private static boolean writes(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_PUT, REQUEST_DELETE_RANGE -> true;
            case REQUEST_TXN -> writes(operation.getRequestTxn());
            case REQUEST_RANGE, REQUEST_NOT_SET -> false;
        };
    }
}
