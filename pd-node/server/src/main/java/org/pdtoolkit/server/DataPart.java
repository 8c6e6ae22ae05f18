package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.time.Duration;
import java.util.List;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.server.pd.cluster.Markers;
import org.pdtoolkit.server.pd.gc.SafePoints;
import org.pdtoolkit.server.pd.grpc.GcCalls;
import org.pdtoolkit.server.pd.grpc.GlobalConfigCalls;
import org.pdtoolkit.server.pd.grpc.GuardedKv;
import org.pdtoolkit.server.pd.grpc.KeyspaceCalls;
import org.pdtoolkit.server.pd.grpc.MarkerCalls;
import org.pdtoolkit.server.pd.grpc.MetaStorageService;
import org.pdtoolkit.server.pd.grpc.OldGcCalls;
import org.pdtoolkit.server.pd.grpc.PdCalls;
import org.pdtoolkit.server.pd.grpc.PdChecks;
import org.pdtoolkit.server.pd.grpc.ResourceManagerService;
import org.pdtoolkit.server.pd.http.GcPages;
import org.pdtoolkit.server.pd.http.KeyspacePages;
import org.pdtoolkit.server.pd.http.MarkerPages;
import org.pdtoolkit.server.pd.http.MetaGroupPages;
import org.pdtoolkit.server.pd.http.ResourcePages;
import org.pdtoolkit.server.pd.keyspace.KeyspaceDirectory;
import org.pdtoolkit.server.pd.keyspace.Keyspaces;
import org.pdtoolkit.server.pd.replication.DrStateFile;
import org.pdtoolkit.server.pd.resource.ResourceGroups;
import org.pdtoolkit.server.pd.settings.ControllerSettings;
import org.pdtoolkit.server.rest.Pages;

/**
 * What PD keeps for stores and clients, beside the cluster itself: garbage collection, keyspaces,
 * resource groups, global configuration, marks of tools.
 */
final class DataPart implements Part {
    /** How often the tokens of resource groups are saved. */
    private static final Duration SAVE = Duration.ofSeconds(60);

    private static final Duration FILE = Duration.ofSeconds(5);

    /** How often the limit of a keyspace is divided anew. */
    private static final Duration SHARE = Duration.ofSeconds(1);

    private final NodeSetup node;
    private final PlacementPart placement;
    private final PdScheduling cluster;
    private final GuardedKv clientKv;
    private final Keyspaces keyspaces;
    private final SafePoints safePoints;
    private final ResourceGroups resourceGroups;
    private final Markers markers;

    /**
     * @param cluster where keyspaces are among the records
     */
    DataPart(NodeSetup node, PlacementPart placement, PdScheduling cluster, GuardedKv clientKv) {
        this.clientKv = clientKv;
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        KeyspaceDirectory directory = new KeyspaceDirectory(cluster::records);
        keyspaces =
                new Keyspaces(
                        cluster,
                        directory,
                        PlacementPart.CLOCKS::wallMillis,
                        node.threads().timer());
        safePoints = new SafePoints(placement.kv(), directory, PlacementPart.CLOCKS::wallMillis);
        resourceGroups = new ResourceGroups(node.runtime().kv(), PlacementPart.CLOCKS::wallMillis);
        placement.driver().requires(resourceGroups);
        markers = new Markers(placement.kv());
    }

    @Override
    public List<BindableService> services() {
        MetaStorageService meta =
                new MetaStorageService(placement.leadership(), placement.cluster(), clientKv.kv());
        return List.of(
                new ResourceManagerService(placement.leadership(), resourceGroups),
                () -> ServerInterceptors.intercept(meta, clientKv.authenticator()));
    }

    @Override
    public List<PdCalls> calls() {
        return List.of(
                new GcCalls(safePoints),
                new OldGcCalls(safePoints, placement.driver()),
                new GlobalConfigCalls(clientKv, placement.cluster()::clusterId),
                new KeyspaceCalls(
                        new PdChecks(placement.leadership(), placement.cluster()),
                        keyspaces,
                        node.runtime().kv(),
                        placement.kv()),
                new MarkerCalls(markers));
    }

    @Override
    public List<Pages> pages() {
        return List.of(
                new GcPages(placement.cluster(), safePoints),
                new KeyspacePages(placement.cluster(), keyspaces),
                new MetaGroupPages(placement.cluster(), cluster),
                new MarkerPages(markers),
                new ResourcePages(
                        resourceGroups,
                        new ControllerSettings(placement.kv()),
                        keyspaces.directory()));
    }

    @Override
    public void start() {
        DrStateFile drState =
                new DrStateFile(placement.kv(), node.config().dataDir(), node.threads().timer());
        node.threads().every(SAVE, resourceGroups::save);
        node.threads().every(SHARE, resourceGroups::shareLimits);
        node.threads().every(FILE, drState::tick);
    }
}
