package org.pdtoolkit.tests.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tools.snapshot.SnapshotRestore;

/** The PD members of a {@link ServerSimulation}. */
final class Members implements ServerProcess.Observer {
    /** Longer than the server's ticks, which would dominate the cost of a run of minutes. */
    private static final int TICK_MILLIS = 200;

    /** The current members. Clients share this list. */
    final List<Node> nodes = new ArrayList<>();

    final SimulationOptions options;

    /** The true histories of the members' data; null unless an operator replaces that data. */
    final Histories histories;

    private final World world;
    private final ServerInvariants invariants;
    private final long faultPace;
    private final Map<Node, ServerProcess> processes = new LinkedHashMap<>();
    private MemberObserver observer;
    private Network network;
    private Faults faults;
    private int numbers;

    /** Creates members whose Raft group stays the same until {@link #replace}. */
    Members(World world, ServerInvariants invariants) {
        this(world, invariants, false);
    }

    /**
     * @param operated whether an operator wipes, restores, forces and moves the members
     */
    Members(World world, ServerInvariants invariants, boolean operated) {
        this.world = world;
        this.invariants = invariants;
        options =
                new SimulationOptions(
                        world.chance(0.25) ? 1 : 3,
                        new ReconfigurationRules(true, 1),
                        SettingsPlan.random(
                                world, drawn -> drawn.with(MemberSettings.NO_QUOTA, false)),
                        world.logUniform(30, 2_000),
                        world.between(1, 50),
                        false,
                        Mutation.NONE);
        faultPace = world.logUniform((operated ? 10 : 4) * World.SECOND, 60 * World.SECOND);
        histories = operated ? new Histories(world, nodes, invariants) : null;
        create();
    }

    private void create() {
        boolean operated = histories != null;
        observer =
                operated
                        ? histories
                        : new Invariants(world, new MemberHistory(world, options.size()), true);
        network = new Network(world, observer);
        network.routesByUrl = operated;
        nodes.clear();
        processes.clear();
        for (int i = 1; i <= options.size(); i++) {
            add(options::founding);
        }
        faults = new Faults(world, network, operated ? nodes : List.copyOf(nodes), null, faultPace);
        faults.lasting = !operated;
    }

    /** Adds a host with an empty disk. Its member is not started. */
    Node add(ColdStart coldStart) {
        String name = options.nameOf(nodes.size() + 1);
        Node node = new Node(world, network, observer, options, ++numbers, name, coldStart);
        node.placementTickNanos = TICK_MILLIS * World.MILLI;

        node.wiring = () -> processes.put(node, new ServerProcess(world, node, this));
        nodes.add(node);
        return node;
    }

    Network network() {
        return network;
    }

    /** Returns whether the node has the data that stores and clients use. */
    boolean isCurrent(Node node) {
        return histories == null || histories.isCurrent(node);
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

    /**
     * Returns a process that regards itself as the PD leader, or null if there is none. Like PD's
     * clients, ignores a cluster with another cluster id.
     */
    ServerProcess leader() {
        for (ServerProcess process : processes.values()) {
            if (process.leads() && (histories == null || !histories.isAccidental(process.node))) {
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
        stopFaults();
        nodes.forEach(Node::start);
    }

    /** Like {@link #heal}, but starts no member. */
    void stopFaults() {
        faults.heal();
        processes.values().forEach(process -> process.regionFile.full = false);
        for (Node node : nodes) {
            node.disk().makeRoom();
            node.disk().failAt(Integer.MAX_VALUE);
            node.disk().losePowerAt(Integer.MAX_VALUE);
        }
        options.settings().settle(nodes);
    }

    /** Destroys all members and builds new ones from a snapshot. They wait for {@link #start}. */
    void replace(Backup backup) {
        faults.heal();
        nodes.forEach(Node::retire);
        create();
        nodes.forEach(node -> restore(node, backup, options.founding()));
    }

    /** Runs {@code snapshot restore} into the node's data directory, which must not exist. */
    void restore(Node node, Backup backup, InitialCluster cluster) {
        try {
            SnapshotRestore.restore(
                    backup.snapshot().toArray(), cluster, options.nodeOptions(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onCommand(Command command) {
        invariants.onCommand(command);
    }

    /** Replaces the region sync stream, which needs a socket. A follower misses some regions. */
    @Override
    public void onRoutingChanged(ServerProcess leader, Region region) {
        // The stream carries no proof of a heartbeat, so a new leader must wait for its own.
        Region synced = region.toBuilder().reported(false).build();
        for (ServerProcess follower : processes.values()) {
            if (follower != leader
                    && isCurrent(leader.node)
                    && isCurrent(follower.node)
                    && world.chance(0.8)) {
                follower.cluster.applySyncedRegions(List.of(synced), () -> {});
            }
        }
    }
}
