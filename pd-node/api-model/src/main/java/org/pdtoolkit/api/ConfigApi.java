package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The settings of the cluster. */
public final class ConfigApi {
    public static final Route<Config> ALL = Route.of("GET", V1 + "config").returning(Config.class);
    public static final Route<Object> SET = Route.of("POST", V1 + "config");
    public static final Route<Config> DEFAULTS =
            Route.of("GET", V1 + "config/default").returning(Config.class);
    public static final Route<List<TemporaryValue>> TEMPORARY =
            Route.of("GET", V1 + "config/temporary").listing(TemporaryValue.class);
    public static final Route<Schedule> SCHEDULE =
            Route.of("GET", V1 + "config/schedule").returning(Schedule.class);
    public static final Route<Object> SET_SCHEDULE = Route.of("POST", V1 + "config/schedule");
    public static final Route<Replication> REPLICATION =
            Route.of("GET", V1 + "config/replicate").returning(Replication.class);
    public static final Route<Object> SET_REPLICATION =
            Route.of("POST", V1 + "config/replicate").taking(Replication.class);
    public static final Route<Object> PD_SERVER = Route.of("GET", V1 + "config/pd-server");
    public static final Route<Object> LABEL_PROPERTIES =
            Route.of("GET", V1 + "config/label-property");
    public static final Route<Object> SET_LABEL_PROPERTY =
            Route.of("POST", V1 + "config/label-property");
    public static final Route<Object> CLUSTER_VERSION =
            Route.of("GET", V1 + "config/cluster-version");
    public static final Route<Object> SET_CLUSTER_VERSION =
            Route.of("POST", V1 + "config/cluster-version");
    public static final Route<ReplicationMode> REPLICATION_MODE =
            Route.of("GET", V1 + "config/replication-mode").returning(ReplicationMode.class);
    public static final Route<Object> SET_REPLICATION_MODE =
            Route.of("POST", V1 + "config/replication-mode").taking(ModeChange.class);

    private ConfigApi() {}

    /**
     * The settings that pdctl interprets. The server takes the whole response from its table of
     * settings, and commands that show or copy all settings read it as a tree.
     *
     * @param labels those of the responding member
     */
    @Doc("Has all settings, of which only some are listed.")
    public record Config(
            String name,
            @Named("advertise-client-urls") String advertiseClientUrls,
            @Added Map<String, String> labels,
            Log log,
            Schedule schedule,
            Replication replication,
            @Named("label-property") Map<String, List<StoreApi.Label>> labelProperty,
            @Named("replication-mode") ReplicationMode replicationMode,
            @Named("cluster-version") String clusterVersion,
            @Added @Named("data-dir") String dataDir,
            @Added @Named("enable-local-tso") boolean enableLocalTso,
            @Added @Named("LeaderPriorityCheckInterval") String leaderPriorityCheckInterval,
            @Added Security security,
            @Added Metric metric,
            @Named("pd-server") Server pdServer) {
        /** Returns the master key, or empty without encryption at rest. */
        public Optional<MasterKey> masterKey() {
            return security == null
                            || security.encryption == null
                            || List.of("", "plaintext").contains(security.encryption.method)
                    ? Optional.empty()
                    : Optional.of(
                            Objects.requireNonNullElse(
                                    security.encryption.masterKey, new MasterKey("", "")));
        }

        /** Returns the labels of the stores that must not have leaders. */
        public List<StoreApi.Label> rejectingLabels() {
            return Objects.requireNonNullElse(labelProperty.get("reject-leader"), List.of());
        }
    }

    /** The security settings of the responding member. */
    public record Security(@Added Encryption encryption) {}

    /** Encryption at rest. */
    public record Encryption(
            @Added @Named("data-encryption-method") String method,
            @Added @Named("master-key") MasterKey masterKey) {}

    /** Where the master key of the encryption comes from. */
    public record MasterKey(@Added String type, @Added String path) {}

    /** The Prometheus gateway to which pd-server pushes its metrics. */
    public record Metric(@Added String address) {}

    /** The settings of the section {@code pd-server} that pdctl interprets. */
    public record Server(
            @Doc(type = "string") @Added @Named("block-safe-point-v1") boolean blockSafePointV1) {}

    /** The log of the responding member. */
    public record Log(String level) {}

    /** The scheduling settings that pdctl interprets. */
    public record Schedule(
            @Doc(type = "string") @Named("halt-scheduling") @Added boolean haltScheduling,
            @Named("scheduler-max-waiting-operator") long schedulerMaxWaitingOperator,
            @Named("replica-schedule-limit") long replicaScheduleLimit,
            @Named("leader-schedule-limit") long leaderScheduleLimit,
            @Named("region-schedule-limit") long regionScheduleLimit,
            @Named("hot-region-schedule-limit") long hotRegionScheduleLimit,
            @Named("merge-schedule-limit") long mergeScheduleLimit,
            @Named("max-merge-region-size") long maxMergeRegionSize,
            @Named("max-merge-region-keys") long maxMergeRegionKeys,
            @Named("max-pending-peer-count") long maxPendingPeerCount,
            @Named("max-store-down-time") String maxStoreDownTime,
            @Named("patrol-region-interval") String patrolRegionInterval,
            @Named("split-merge-interval") String splitMergeInterval,
            @Named("leader-schedule-policy") String leaderSchedulePolicy,
            @Named("store-limit-version") @Added String storeLimitVersion,
            @Named("low-space-ratio") double lowSpaceRatio,
            @Named("tolerant-size-ratio") double tolerantSizeRatio,
            @Doc(type = "string") @Named("enable-cross-table-merge") boolean enableCrossTableMerge,
            @Doc(type = "string") @Named("enable-location-replacement")
                    boolean enableLocationReplacement,
            @Doc(type = "string") @Named("enable-tikv-split-region") boolean enableTikvSplitRegion,
            @Doc(type = "string") @Named("enable-remove-down-replica")
                    boolean enableRemoveDownReplica,
            @Doc(type = "string") @Named("enable-replace-offline-replica")
                    boolean enableReplaceOfflineReplica,
            @Doc(type = "string") @Named("enable-make-up-replica") boolean enableMakeUpReplica,
            @Doc(type = "string") @Named("enable-remove-extra-replica")
                    boolean enableRemoveExtraReplica,
            @Named("store-limit") @Added Map<String, StoreApi.Limit> storeLimit,
            @Named("schedulers-v2") @Added List<StoredScheduler> schedulersV2) {
        /** Returns whether the store limits are rates. */
        public boolean limitsRates() {
            return !storeLimitVersion.equals("v2");
        }
    }

    /** A scheduler that the leader starts, unless it is disabled. */
    public record StoredScheduler(String type, boolean disable) {}

    /** The replication settings that pdctl interprets. */
    @Doc("Also has strictly-match-label and isolation-level.")
    public record Replication(
            @Named("max-replicas") long maxReplicas,
            @Named("location-labels") String locationLabels,
            @Doc(type = "string") @Named("enable-placement-rules") boolean enablePlacementRules) {
        /** Returns the location labels as a list. */
        public List<String> locationKeys() {
            return locationLabels.isEmpty() ? List.of() : List.of(locationLabels.split(",", -1));
        }
    }

    /** The configured replication mode. */
    public record ReplicationMode(
            @Named("replication-mode") String replicationMode,
            @Named("dr-auto-sync") Sites drAutoSync) {}

    /** A change of {@link ReplicationMode}. An absent field keeps its value. */
    public record ModeChange(
            @Named("replication-mode") @Nullable String replicationMode,
            @Named("dr-auto-sync") @Nullable SitesChange drAutoSync) {
        public ReplicationMode applyTo(ReplicationMode old) {
            return new ReplicationMode(
                    Objects.requireNonNullElse(replicationMode, old.replicationMode),
                    drAutoSync == null ? old.drAutoSync : drAutoSync.applyTo(old.drAutoSync));
        }
    }

    /** A change of {@link Sites}. An absent field keeps its value. */
    public record SitesChange(
            @Named("label-key") @Nullable String labelKey,
            @Nullable String primary,
            @Nullable String dr) {
        Sites applyTo(Sites old) {
            return new Sites(
                    Objects.requireNonNullElse(labelKey, old.labelKey),
                    Objects.requireNonNullElse(primary, old.primary),
                    Objects.requireNonNullElse(dr, old.dr));
        }
    }

    /** The label that names a store's site, and its values for the two sites. */
    @Doc("Also has the numbers of replicas, the timeouts and pause-region-split.")
    public record Sites(@Named("label-key") String labelKey, String primary, String dr) {}

    /**
     * A value that overrides a stored setting until a Unix time.
     *
     * @param name with its section, such as {@code schedule.leader-schedule-limit}
     */
    public record TemporaryValue(String name, String value, long expiresMs) {}
}
