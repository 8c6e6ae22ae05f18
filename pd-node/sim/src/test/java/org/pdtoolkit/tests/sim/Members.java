package org.pdtoolkit.tests.sim;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.snapshot.SnapshotRestore;

/** The PD members of a {@link ServerSimulation}. A restore replaces all of them. */
final class Members implements ServerProcess.Observer {
    /** Longer than the server's ticks, which would dominate the cost of a run of minutes. */
    private static final int TICK_MILLIS = 200;

    /** The current members. Clients share this list. */
    final List<Node> nodes = new ArrayList<>();

    private final World world;
    private final SimulationOptions options;
    private final ServerInvariants invariants;
    private final long faultPace;
    private final Map<Node, ServerProcess> processes = new LinkedHashMap<>();
    private Faults faults;
    private int numbers;

    Members(World world, ServerInvariants invariants) {
        this.world = world;
        this.invariants = invariants;
        options =
                new SimulationOptions(
                        world.chance(0.25) ? 1 : 3,
                        new ReconfigurationRules(true, 1),
                        false,
                        world.logUniform(30, 2_000),
                        world.between(1, 50),
                        false,
                        Mutation.NONE);
        faultPace = world.logUniform(4 * World.SECOND, 60 * World.SECOND);
        create();
    }

    private void create() {
        Invariants raft = new Invariants(world, new MemberHistory(world, options.size()), true);
        Network network = new Network(world, raft);
        nodes.clear();
        processes.clear();
        for (int i = 1; i <= options.size(); i++) {
            String name = options.nameOf(i);
            Node node = new Node(world, network, raft, options, ++numbers, name, options::founding);
            node.placementTickNanos = TICK_MILLIS * World.MILLI;
            node.raftTickMillis = TICK_MILLIS;
            node.wiring = () -> processes.put(node, new ServerProcess(world, node, this));
            nodes.add(node);
        }
        faults = new Faults(world, network, List.copyOf(nodes), null, faultPace);
    }

    /** Starts the members, and then the faults. */
    void start() {
        for (Node node : nodes) {
            world.at(world.between(0, World.SECOND), "start", node::start);
        }
        faults.start();
    }

    /** Returns the node's current or last process. */
    ServerProcess process(Node node) {
        return processes.get(node);
    }

    /** Returns a process that regards itself as the PD leader, or null if there is none. */
    ServerProcess leader() {
        for (ServerProcess process : processes.values()) {
            if (process.leads()) {
                return process;
            }
        }
        return null;
    }

    /** Returns the leader's node, or {@code otherwise} if there is no leader. */
    Node leaderOr(Node otherwise) {
        ServerProcess leader = leader();
        return leader == null ? otherwise : leader.node;
    }

    /** Injects one of the faults that {@link Faults} does not know, usually on the leader. */
    void injectFault() {
        ServerProcess victim = process(leaderOr(nodes.get(0)));
        long nanos = world.logUniform(World.SECOND / 10, 30 * World.SECOND);
        if (victim == null) {
            return;
        }
        if (world.chance(0.5)) {
            world.count("fault.stalled regions thread");
            victim.regionsThread.stall(nanos);
        } else {
            world.count("fault.full region disk");
            victim.regionFile.full = true;
            world.at(nanos, "region disk room", () -> victim.regionFile.full = false);
        }
    }

    /** Stops the faults, and cancels the disk faults that are scheduled for a later write. */
    void heal() {
        faults.heal();
        processes.values().forEach(process -> process.regionFile.full = false);
        for (Node node : nodes) {
            node.disk().makeRoom();
            node.disk().failAt(Integer.MAX_VALUE);
            node.disk().losePowerAt(Integer.MAX_VALUE);
            node.start();
        }
    }

    /** Returns what {@code pdctl snapshot save} would receive from the node, without the digest. */
    static byte[] snapshot(Node node) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Maintenance.Image image = node.runtime().maintenance().image()) {
            image.writeTo(bytes::write);
        }
        return bytes.toByteArray();
    }

    /** Destroys all members and builds new ones from a snapshot. They wait for {@link #start}. */
    void replace(byte[] snapshot) {
        faults.heal();
        nodes.forEach(Node::retire);
        create();
        for (Node node : nodes) {
            NodeOptions of =
                    options.nodeOptions(
                            node.number, node.name, node.disk().path("/data"), TICK_MILLIS);
            try (Storage storage = options.provider().open(of.dataDir(), of.storage().options())) {
                SnapshotRestore.restore(
                        snapshot, BootstrapState.of(options.founding(), node.name), storage);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void onCommand(Command command) {
        invariants.onCommand(command);
    }

    /** Replaces the region sync stream, which needs a socket. A follower misses some regions. */
    @Override
    public void onRoutingChanged(ServerProcess leader, Region region) {
        for (ServerProcess follower : processes.values()) {
            if (follower != leader && world.chance(0.8)) {
                follower.cluster.applySyncedRegions(List.of(region), () -> {});
            }
        }
    }
}
