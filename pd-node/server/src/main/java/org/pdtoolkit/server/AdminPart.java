package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.operator.LongRequests;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.region.HotHistory;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.port.NodeInfo;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.operator.CheckerEndpoints;
import org.pdtoolkit.pdapi.http.operator.ExplainEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.TimedEndpoints;
import org.pdtoolkit.pdapi.http.region.HotHistoryEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionCheckEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionStatsEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionWorkEndpoints;
import org.pdtoolkit.pdapi.http.rule.AffinityEndpoints;
import org.pdtoolkit.pdapi.http.rule.LabelEndpoints;
import org.pdtoolkit.pdapi.http.rule.RuleEndpoints;
import org.pdtoolkit.pdapi.http.settings.ConfigEndpoints;
import org.pdtoolkit.pdapi.http.settings.LogEndpoints;
import org.pdtoolkit.pdapi.http.store.LimitEndpoints;
import org.pdtoolkit.pdapi.http.store.ProgressEndpoints;
import org.pdtoolkit.pdapi.http.store.RecoveryEndpoints;
import org.pdtoolkit.pdapi.http.store.ResolvedEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.NodeView;
import org.pdtoolkit.wire.Version;

/** How people look at the cluster and steer it over HTTP. */
final class AdminPart implements Part {
    /** Builds are reproducible and carry neither commit nor time; PD then says so. */
    static final String NO_BUILD = "None";

    private static final int READERS = 2;
    private static final int WAITING_MAX = 256;
    private static final Duration CLEAN = Duration.ofSeconds(5);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final NodeSetup node;
    private final PdLeadership leadership;
    private final PdCluster founded;
    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final ClusterTimestamps timestamps;
    private final BooleanSupplier regionsKnown;
    private final ReplicatedConfig config;
    private final ControllerSettings controller;
    private final NodeView standard = new NodeView(standardConfig(), () -> "info");
    private final TemporarySettings temporary;
    private final BackgroundPool readers = new BackgroundPool("pages", READERS, WAITING_MAX);
    private final HotHistory hotHistory;

    AdminPart(NodeSetup node, PlacementPart placement, ClusterPart cluster) {
        this.node = node;
        this.leadership = placement.leadership();
        this.founded = placement.cluster();
        this.cluster = cluster.scheduling();
        this.stores = cluster.stores();
        this.timestamps = cluster.timestamps();
        this.regionsKnown = cluster::knowsRegions;
        controller = new ControllerSettings(placement.kv());
        temporary = cluster.temporarySettings();
        hotHistory =
                new HotHistory(
                        this.cluster,
                        node.config().dataDir().resolve("hot-regions"),
                        AdminPart::unixMillis,
                        readers.executor());
        config =
                new ReplicatedConfig(
                        this.cluster, placement.kv(), temporary, AdminPart::unixMillis);
    }

    private static long unixMillis() {
        return PlacementPart.CLOCKS.wallMillis();
    }

    @Override
    public List<HttpEndpoints> pages() {
        StoreChanges changes = new StoreChanges(cluster, stores);
        ConfigItems items = configItems();
        return List.of(
                clusterPages(),
                configPages(items),
                new LogEndpoints(founded, items),
                new StoreEndpoints(
                        founded, cluster, stores, changes, () -> unixMillis() * NANOS_PER_MILLI),
                new LimitEndpoints(founded, cluster, stores, changes),
                new ProgressEndpoints(founded, cluster),
                new RuleEndpoints(
                        founded,
                        cluster,
                        new RuleRequests(cluster, AdminPart::unixMillis),
                        readers.executor()),
                new LabelEndpoints(founded, cluster, AdminPart::unixMillis, readers.executor()),
                new AffinityEndpoints(
                        founded, cluster, new AffinityRequests(AdminPart::unixMillis)),
                new TimedEndpoints(
                        founded,
                        cluster,
                        AdminPart::unixMillis,
                        () -> PlacementPart.CLOCKS.monotonicNanos() / NANOS_PER_MILLI),
                new RecoveryEndpoints(
                        founded,
                        new RecoveryRequests(cluster, stores, () -> unixMillis() * NANOS_PER_MILLI),
                        AdminPart::unixMillis,
                        () -> PlacementPart.CLOCKS.monotonicNanos() / NANOS_PER_MILLI),
                new HotHistoryEndpoints(founded, hotHistory),
                new SchedulerConfigEndpoints(cluster),
                new CheckerEndpoints(founded, cluster),
                new ResolvedEndpoints(founded, cluster, timestamps),
                new RegionEndpoints(
                        regionsKnown, cluster, new KeyspaceDirectory(cluster::records), readers),
                new RegionCheckEndpoints(founded, cluster, readers),
                new RegionStatsEndpoints(founded, cluster, readers),
                new RegionWorkEndpoints(
                        founded,
                        cluster,
                        new RegionRequests(new LongRequests(cluster, node.threads().timer()))),
                new ExplainEndpoints(founded, cluster));
    }

    private ClusterEndpoints clusterPages() {
        NodeInfo info =
                new NodeInfo(
                        node.config().name(),
                        Version.SERVER,
                        NO_BUILD,
                        NO_BUILD,
                        unixMillis() / 1_000);
        return new ClusterEndpoints(founded, info, this::maxReplicas);
    }

    private int maxReplicas() {
        Settings settings = ConfigDocument.of(cluster.records()).settings();
        return (int) settings.count(Setting.MAX_REPLICAS);
    }

    private ConfigItems configItems() {
        return new ConfigItems(
                config,
                controller,
                standard,
                () ->
                        leadership.members().stream()
                                .flatMap(member -> member.clientUrls().stream())
                                .toList(),
                Logging::setLevel);
    }

    private ConfigEndpoints configPages(ConfigItems items) {
        return new ConfigEndpoints(
                founded, config, new NodeView(node.config(), Logging::level), standard, items);
    }

    private static NodeConfig standardConfig() {
        if (ConfigLoader.load(new String[0], Map.of()) instanceof LoadResult.Start start) {
            return start.config();
        }
        throw new IllegalStateException("the standard configuration is refused");
    }

    @Override
    public void start() {
        node.threads()
                .every(
                        CLEAN,
                        () -> {
                            // One that fails is made up for by the next.
                            var unused = temporary.clean(cluster);
                            hotHistory.tick();
                        });
    }

    @Override
    public void close() {
        readers.close();
    }
}
