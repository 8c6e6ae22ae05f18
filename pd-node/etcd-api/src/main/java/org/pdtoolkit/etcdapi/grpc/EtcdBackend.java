package org.pdtoolkit.etcdapi.grpc;

import java.time.Duration;
import org.pdtoolkit.kv.AlarmControl;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.MemberChanges;

/**
 * The dependencies and settings of the etcd services.
 *
 * @param clusterId unsigned id of the Raft cluster
 * @param requestBytesMax maximum size of a proposal, {@code max-request-bytes}
 * @param electionTimeout the Raft election timeout
 * @param requestTimeout how long this member retries a request on a client's behalf
 * @param watchProgress interval between progress notifications, for watches that request them
 * @param quotaBytes store size at which writes are rejected
 * @param access authentication and authorization
 * @param alarms the cluster's alarms
 */
public record EtcdBackend(
        EtcdKv kv,
        Consensus consensus,
        Maintenance maintenance,
        MemberChanges members,
        long clusterId,
        int requestBytesMax,
        Duration electionTimeout,
        Duration requestTimeout,
        Duration watchProgress,
        long quotaBytes,
        EtcdAccess access,
        AlarmControl alarms) {

    /** The number of bytes by which a gRPC message may exceed {@code max-request-bytes}. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    /** Returns the maximum size of an incoming gRPC message, as in etcd. */
    int messageBytesMax() {
        return messageBytesMax(requestBytesMax);
    }

    /** Returns the maximum message size for a given proposal size limit. */
    public static int messageBytesMax(int requestBytesMax) {
        return requestBytesMax + MESSAGE_OVERHEAD_BYTES;
    }

    /** Returns whether this member is a learner. */
    boolean learner() {
        return consensus.isLearner();
    }
}
