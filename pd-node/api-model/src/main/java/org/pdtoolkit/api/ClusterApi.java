package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

/** The cluster as a whole. */
public final class ClusterApi {
    public static final Route<Cluster> CLUSTER =
            Route.of("GET", V1 + "cluster").returning(Cluster.class);
    public static final Route<ClusterStatus> STATUS =
            Route.of(Route.ANY, V1 + "cluster/status").returning(ClusterStatus.class);
    public static final Route<ReplicationState> REPLICATION_STATUS =
            Route.of(Route.ANY, V1 + "replication_mode/status").returning(ReplicationState.class);

    private ClusterApi() {}

    /** The cluster id, and {@code max-replicas}. */
    public record Cluster(@Unsigned long id, @Added int maxPeerCount) {}

    /** Before the bootstrap, the time is Go's zero time. */
    public record ClusterStatus(
            @Added String raftBootstrapTime,
            boolean isInitialized,
            @Added String replicationStatus) {}

    /** The replication mode in effect. */
    public record ReplicationState(String mode, @Named("dr-auto-sync") DrProgress drAutoSync) {}

    /**
     * The state of dr-auto-sync; an empty one in another mode.
     *
     * @param recoverProgress the share of the regions that have caught up in sync_recover
     */
    public record DrProgress(
            String labelKey,
            String state,
            @Omitted @Unsigned long stateId,
            @Added boolean acidConsistent,
            @Omitted boolean drConnected,
            @Omitted long totalRegions,
            @Omitted long syncedRegions,
            @Omitted double recoverProgress) {}
}
