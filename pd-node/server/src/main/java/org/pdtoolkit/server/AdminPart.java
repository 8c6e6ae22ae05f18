package org.pdtoolkit.server;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.server.config.ConfigLoader;
import org.pdtoolkit.server.config.LoadResult;
import org.pdtoolkit.server.config.NodeConfig;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.pd.cluster.AffinityRequests;
import org.pdtoolkit.server.pd.cluster.ClusterTimestamps;
import org.pdtoolkit.server.pd.cluster.ConfigDocument;
import org.pdtoolkit.server.pd.cluster.HotHistory;
import org.pdtoolkit.server.pd.cluster.LongRequests;
import org.pdtoolkit.server.pd.cluster.RecoveryRequests;
import org.pdtoolkit.server.pd.cluster.RegionRequests;
import org.pdtoolkit.server.pd.cluster.RuleRequests;
import org.pdtoolkit.server.pd.cluster.StoreChanges;
import org.pdtoolkit.server.pd.cluster.StoreDirectory;
import org.pdtoolkit.server.pd.http.AffinityPages;
import org.pdtoolkit.server.pd.http.CheckerPages;
import org.pdtoolkit.server.pd.http.ClusterPages;
import org.pdtoolkit.server.pd.http.ConfigPages;
import org.pdtoolkit.server.pd.http.ExplainPages;
import org.pdtoolkit.server.pd.http.HotHistoryPages;
import org.pdtoolkit.server.pd.http.LabelPages;
import org.pdtoolkit.server.pd.http.LimitPages;
import org.pdtoolkit.server.pd.http.LogPages;
import org.pdtoolkit.server.pd.http.ProgressPages;
import org.pdtoolkit.server.pd.http.RecoveryPages;
import org.pdtoolkit.server.pd.http.RegionCheckPages;
import org.pdtoolkit.server.pd.http.RegionPages;
import org.pdtoolkit.server.pd.http.RegionStatsPages;
import org.pdtoolkit.server.pd.http.RegionWorkPages;
import org.pdtoolkit.server.pd.http.ResolvedPages;
import org.pdtoolkit.server.pd.http.RulePages;
import org.pdtoolkit.server.pd.http.SchedulerConfigPages;
import org.pdtoolkit.server.pd.http.StorePages;
import org.pdtoolkit.server.pd.http.TimedPages;
import org.pdtoolkit.server.pd.keyspace.KeyspaceDirectory;
import org.pdtoolkit.server.pd.settings.ConfigItems;
import org.pdtoolkit.server.pd.settings.ControllerSettings;
import org.pdtoolkit.server.pd.settings.NodeView;
import org.pdtoolkit.server.pd.settings.ReplicatedConfig;
import org.pdtoolkit.server.pd.settings.TemporarySettings;
import org.pdtoolkit.server.port.NodeInfo;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.work.BackgroundPool;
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
    public List<Pages> pages() {
        StoreChanges changes = new StoreChanges(cluster, stores);
        ConfigItems items = configItems();
        return List.of(
                clusterPages(),
                configPages(items),
                new LogPages(founded, items),
                new StorePages(
                        founded, cluster, stores, changes, () -> unixMillis() * NANOS_PER_MILLI),
                new LimitPages(founded, cluster, stores, changes),
                new ProgressPages(founded, cluster),
                new RulePages(
                        founded,
                        cluster,
                        new RuleRequests(cluster, AdminPart::unixMillis),
                        readers.executor()),
                new LabelPages(founded, cluster, AdminPart::unixMillis, readers.executor()),
                new AffinityPages(founded, cluster, new AffinityRequests(AdminPart::unixMillis)),
                new TimedPages(
                        founded,
                        cluster,
                        AdminPart::unixMillis,
                        () -> PlacementPart.CLOCKS.monotonicNanos() / NANOS_PER_MILLI),
                new RecoveryPages(
                        founded,
                        new RecoveryRequests(cluster, stores, () -> unixMillis() * NANOS_PER_MILLI),
                        AdminPart::unixMillis,
                        () -> PlacementPart.CLOCKS.monotonicNanos() / NANOS_PER_MILLI),
                new HotHistoryPages(founded, hotHistory),
                new SchedulerConfigPages(cluster),
                new CheckerPages(founded, cluster),
                new ResolvedPages(founded, cluster, timestamps),
                new RegionPages(
                        regionsKnown, cluster, new KeyspaceDirectory(cluster::records), readers),
                new RegionCheckPages(founded, cluster, readers),
                new RegionStatsPages(founded, cluster, readers),
                new RegionWorkPages(
                        founded,
                        cluster,
                        new RegionRequests(new LongRequests(cluster, node.threads().timer()))),
                new ExplainPages(founded, cluster));
    }

    private ClusterPages clusterPages() {
        NodeInfo info =
                new NodeInfo(
                        node.config().name(),
                        Version.SERVER,
                        NO_BUILD,
                        NO_BUILD,
                        unixMillis() / 1_000);
        return new ClusterPages(founded, info, this::maxReplicas);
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

    private ConfigPages configPages(ConfigItems items) {
        return new ConfigPages(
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
