package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.cluster.maintenance.Markers;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.cluster.replication.DrStateFile;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.gc.GcCalls;
import org.pdtoolkit.pdapi.grpc.gc.OldGcCalls;
import org.pdtoolkit.pdapi.grpc.keyspace.KeyspaceCalls;
import org.pdtoolkit.pdapi.grpc.maintenance.MarkerCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.GlobalConfigCalls;
import org.pdtoolkit.pdapi.grpc.metastorage.GuardedKv;
import org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService;
import org.pdtoolkit.pdapi.grpc.resource.ResourceManagerService;
import org.pdtoolkit.pdapi.http.gc.GcEndpoints;
import org.pdtoolkit.pdapi.http.keyspace.KeyspaceEndpoints;
import org.pdtoolkit.pdapi.http.keyspace.MetaGroupEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MarkerEndpoints;
import org.pdtoolkit.pdapi.http.resource.ResourceEndpoints;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;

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

    /** How often unreadable records are reported to the running cluster. */
    private static final Duration REPORT = Duration.ofSeconds(2);

    /** Every store polls the GC safe point, so reads come in bursts. */
    private static final int GC_READS_MAX = 16_384;

    private final BackgroundPool gcReader = new BackgroundPool("gc", 2, GC_READS_MAX);
    private final UnreadableKeys unreadable = new UnreadableKeys();

    /** The keys that the last report marked. Thread: regions. */
    private Set<String> reported = Set.of();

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
        safePoints =
                new SafePoints(
                        placement.kv(),
                        directory,
                        PlacementPart.CLOCKS::wallMillis,
                        gcReader.executor(),
                        unreadable);
        resourceGroups =
                new ResourceGroups(
                        node.runtime().kv(), PlacementPart.CLOCKS::wallMillis, unreadable);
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
    public List<HttpEndpoints> pages() {
        return List.of(
                new GcEndpoints(placement.cluster(), safePoints),
                new KeyspaceEndpoints(placement.cluster(), keyspaces),
                new MetaGroupEndpoints(placement.cluster(), cluster),
                new MarkerEndpoints(markers),
                new ResourceEndpoints(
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
        node.threads().every(REPORT, () -> cluster.ask(this::reportUnreadable));
    }

    private Void reportUnreadable(Scheduling state) {
        Failures failures = state.cluster().failures();
        Map<String, String> reasons = unreadable.reasons();
        reported.stream().filter(key -> !reasons.containsKey(key)).forEach(failures::corrected);
        reasons.forEach(failures::invalidRecord);
        reported = reasons.keySet();
        return null;
    }

    @Override
    public void close() {
        // An interrupt would close the files of the store.
        gcReader.finish();
    }
}
