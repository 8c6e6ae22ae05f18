package org.pdtoolkit.server;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.WholeConfig;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.settings.ConfigEndpoints;
import org.pdtoolkit.pdapi.http.settings.LogEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.NodeConfigView;

/** Wires up the cluster-wide settings and the log level. */
final class SettingsWiring implements Wiring {
    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;

    SettingsWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return endpoints(cluster.scheduling(), placement.kv(), Logging::setLevel);
    }

    /** Creates the endpoints on top of the real cluster or a dry run. */
    List<HttpEndpoints> endpoints(PdScheduling scheduling, PdKv kv, Consumer<String> logLevel) {
        PdCluster bootstrap = placement.cluster();
        ReplicatedConfig config =
                new ReplicatedConfig(
                        scheduling,
                        kv,
                        cluster.temporarySettings(),
                        SystemClock.INSTANCE::wallMillis);
        WholeConfig defaults =
                document -> new NodeConfigView(Defaults.CONFIG, () -> "info").whole(document);
        ConfigItems items =
                new ConfigItems(
                        config, new ControllerSettings(kv), defaults, this::clientUrls, logLevel);
        return List.of(
                new ConfigEndpoints(
                        bootstrap,
                        config,
                        new NodeConfigView(node.config(), Logging::level),
                        defaults,
                        items),
                new LogEndpoints(bootstrap, items));
    }

    private List<String> clientUrls() {
        return placement.leadership().members().stream()
                .flatMap(member -> member.clientUrls().stream())
                .toList();
    }

    /** Parses the default configuration on first use. */
    private static final class Defaults {
        static final NodeConfig CONFIG = defaultConfig();
    }

    private static NodeConfig defaultConfig() {
        if (ConfigLoader.load(new String[0], Map.of()) instanceof LoadResult.Start start) {
            return start.config();
        }
        throw new IllegalStateException("the default configuration is invalid");
    }
}
