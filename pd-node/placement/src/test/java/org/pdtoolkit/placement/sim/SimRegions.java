package org.pdtoolkit.placement.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Simulates one member's "regions" thread and its running cluster. For simplicity, the persisted
 * record of a TiKV store is just its address as a string.
 */
public final class SimRegions implements RecordReader, ClusterListener {
    /** The only metadata value that {@link #validate} rejects. */
    public static final Bytes INVALID = Bytes.utf8("invalid");

    private final World world;
    private final SimNode node;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
    private boolean gone;

    public final RunningCluster cluster;

    /** All processed heartbeats. */
    public final List<RegionChange> onHeartbeat = new ArrayList<>();

    /** All regions that were synced from a leader. */
    public final List<RegionChange> onSynced = new ArrayList<>();

    /** All commands sent to stores. */
    public final List<Command> commands = new ArrayList<>();

    /** Default metadata records, which this node writes on becoming leader if they are missing. */
    public Map<String, Bytes> required = Map.of();

    /** Receives caught failures. If null, they fail the test. */
    public Failures.Listener onFailure;

    SimRegions(
            World world, SimNode node, ReplicatedKv kv, TimeSource time, PlacementDriver driver) {
        this.world = world;
        this.node = node;
        cluster =
                new RunningCluster(
                        this::post,
                        build -> world.at(World.MILLI, build),
                        kv,
                        time,
                        driver,
                        driver,
                        node.regionsLoaded,
                        world.random,
                        List.of(this),
                        this);
        driver.setClusterService(cluster);
    }

    private void post(Runnable task) {
        tasks.add(task);
        world.at(node.chaos > 0 ? world.between(0, 100_000) : 0, this::run);
    }

    void run() {
        while (!tasks.isEmpty() && !busy && !gone && !node.paused()) {
            busy = true;
            tasks.poll().run();
            busy = false;
        }
    }

    void tick() {
        post(cluster::tick);
    }

    /** Marks the process as exited. */
    void gone() {
        gone = true;
    }

    public static Bytes record(String address) {
        return Bytes.utf8(address);
    }

    @Override
    public List<String> paths() {
        return List.of(KeyPath.STORES);
    }

    @Override
    public Map<String, Bytes> missing(Records records) {
        Map<String, Bytes> missing = new TreeMap<>(required);
        missing.keySet().removeIf(path -> records.get(path) != null);
        return missing;
    }

    @Override
    public void validate(String path, Bytes value) {
        if (value.equals(INVALID)) {
            throw new IllegalArgumentException("not an address");
        }
    }

    @Override
    public void onStart(Scheduling scheduling) {
        if (onFailure != null) {
            scheduling.cluster().failures().listener(onFailure);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            long id = Long.parseUnsignedLong(path.substring(KeyPath.STORES.length()));
            Bytes value = records.get(path);
            if (value == null) {
                into.cluster().stores().remove(id);
            } else {
                validate(path, value);
                StoreInfo info = StoreInfo.of(id, value.toUtf8(), Map.of());
                into.cluster().stores().put(new Store(info));
            }
        }
    }

    @Override
    public void onHeartbeat(RegionChange change) {
        onHeartbeat.add(change);
    }

    @Override
    public void onRegionSynced(RegionChange change) {
        onSynced.add(change);
    }

    @Override
    public void onRegionRemoved(Region region) {
        throw new AssertionError("nothing is restored here: " + region);
    }

    @Override
    public void onCommand(Command command) {
        commands.add(command);
    }

    @Override
    public void onStop() {
        // There is no leader state to clear.
    }
}
