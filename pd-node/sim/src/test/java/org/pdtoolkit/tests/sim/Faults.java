package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/** Injects random faults, limited so that the cluster can always regain its quorum. */
final class Faults {
    private final World world;
    private final Network network;
    private final List<Node> nodes;

    /**
     * Keeps faults from destroying the quorum during membership changes; {@code null} if the run
     * has no such changes.
     */
    private final QuorumGuard census;

    private final long paceMax;
    private boolean over;

    /** Whether to inject clock jumps and damaged disks, which a recovery cannot always survive. */
    boolean lasting = true;

    Faults(World world, Network network, List<Node> nodes, QuorumGuard census) {
        this(world, network, nodes, census, world.logUniform(World.SECOND / 2, 6 * World.SECOND));
    }

    /**
     * @param paceMax the maximum time between two faults
     */
    Faults(World world, Network network, List<Node> nodes, QuorumGuard census, long paceMax) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        this.census = census;
        this.paceMax = paceMax;
    }

    /** Sets the background fault rates for this run, then starts injecting faults. */
    void start() {
        network.loss = world.chance(0.5) ? 0 : world.random.nextDouble() * 0.1;
        network.repeat = world.chance(0.5) ? 0 : world.random.nextDouble() * 0.1;
        network.late = world.chance(0.5) ? 0 : world.random.nextDouble() * 0.1;
        nodes.forEach(this::setBackgroundFaults);
        again();
    }

    /** Sets one member's background faults: clock skew, disk latency and thread stalls. */
    void setBackgroundFaults(Node node) {
        if (!over) {
            node.clockRate = 1 + (world.random.nextDouble() - 0.5) / 50;
            node.wallOffsetMillis = world.between(-500, 500);
            node.slowDisk = world.chance(0.5) ? 0 : 0.02;
            node.slowDiskMax = 20 * World.MILLI;
            node.stalls = world.chance(0.7) ? 0 : 0.0003;
        }
    }

    private void again() {
        // With long timeouts, a fast pace would leave no time to elect a leader.
        long timeout = nodes.get(0).settings.electionTimeout().toNanos();
        world.at(
                world.between(
                        World.MILLI,
                        timeout > World.SECOND ? Math.max(paceMax, 2 * timeout) : paceMax),
                "fault",
                () -> {
                    if (!over) {
                        injectFault();
                        again();
                    }
                });
    }

    /** Stops injecting faults and clears the network, disk and stall faults. */
    void heal() {
        over = true;
        network.heal();
        for (Node node : nodes) {
            node.slowDisk = 0;
            node.stalls = 0;
            node.stickDisk(0);
        }
    }

    private Node anyNode() {
        return nodes.get(world.random.nextInt(nodes.size()));
    }

    /** Picks a node, usually the leader, where faults are most likely to expose bugs. */
    private Node victim() {
        if (world.chance(0.6)) {
            for (Node node : nodes) {
                if (node.isRunning() && node.runtime().consensus().leading()) {
                    return node;
                }
            }
        }
        return anyNode();
    }

    private void injectFault() {
        Node node = victim();
        if (node.options.settings().isChanging() && node.serving() && world.chance(0.3)) {
            rollingRestart(node);
            return;
        }
        switch (world.random.nextInt(21)) {
            case 0, 1 -> {
                node.kill();
                restartLater(node);
            }
            case 2 -> {
                node.losePower();
                restartLater(node);
            }
            case 3 -> {
                world.count("fault.power loss planned");
                node.losePowerSoon();
                restartLater(node);
            }
            case 4 -> killAll();
            case 5, 6 -> isolate(node);
            case 7 -> partition();
            case 8 -> cutOne();
            case 9 -> cutBridge();
            case 10, 11 -> pause(node);
            case 12 -> jump(node);
            case 13 -> {
                world.count("fault.stuck disk");
                node.stickDisk(world.logUniform(10 * World.MILLI, 8 * World.SECOND));
            }
            case 14 -> slowDown(node);
            case 15 -> diskError(node);
            case 16, 17 -> transfer(node);
            case 18 -> priority(node);
            case 19 -> rollingRestart(node);
            default -> damage(node);
        }
    }

    private void restartLater(Node node) {
        world.at(world.logUniform(World.MILLI, 6 * World.SECOND), "restart", node::start);
    }

    private void killAll() {
        boolean power = world.chance(0.7);
        for (Node node : nodes) {
            if (power) {
                node.losePower();
            } else {
                node.kill();
            }
            restartLater(node);
        }
    }

    /** Changes the settings, and restarts all members in quick succession. */
    private void rollingRestart(Node last) {
        world.count("fault.rolling restart");
        last.options.settings().change();
        long timeout = last.settings.electionTimeout().toNanos();
        if (world.chance(0.6)) {
            isolate(last, timeout);
        }
        for (Node node : nodes) {
            world.at(
                    node == last ? timeout : world.logUniform(World.MILLI, timeout),
                    "rolling restart",
                    () -> {
                        if (!over && node.isRunning()) {
                            node.kill();
                            node.start();
                        }
                    });
        }
    }

    private long someTime() {
        return world.logUniform(50 * World.MILLI, 8 * World.SECOND);
    }

    private void isolate(Node node) {
        isolate(node, someTime());
    }

    private void isolate(Node node, long time) {
        world.count("fault.isolated");
        boolean in = world.chance(0.7);
        boolean out = !in || world.chance(0.7);
        for (Node other : nodes) {
            if (in) {
                network.cut(other, node, time);
            }
            if (out) {
                network.cut(node, other, time);
            }
        }
    }

    private void partition() {
        world.count("fault.partition");
        long time = someTime();
        int side =
                census == null ? world.random.nextInt(1 << nodes.size()) : world.random.nextInt();
        for (Node from : nodes) {
            for (Node to : nodes) {
                if ((side >> from.number & 1) != (side >> to.number & 1)) {
                    network.cut(from, to, time);
                }
            }
        }
    }

    private void cutOne() {
        world.count("fault.one-way cut");
        network.cut(anyNode(), anyNode(), someTime());
    }

    /** Cuts the link between two nodes in both directions. Both can still reach the others. */
    private void cutBridge() {
        world.count("fault.cut between two");
        Node one = victim();
        Node other = anyNode();
        long time = someTime();
        network.cut(one, other, time);
        network.cut(other, one, time);
    }

    private void pause(Node node) {
        if (node.isRunning()) {
            world.count("fault.pause");
            node.pause(world.logUniform(5 * World.MILLI, 20 * World.SECOND));
        }
    }

    private void jump(Node node) {
        if (!lasting) {
            return;
        }
        world.count("fault.clock jump");
        long millis = world.logUniform(10, 7_200_000);
        node.wallOffsetMillis += world.chance(0.5) ? millis : -millis;
    }

    private void slowDown(Node node) {
        world.count("fault.slow disk");
        double before = node.slowDisk;
        long longestBefore = node.slowDiskMax;
        node.slowDisk = 0.5;
        node.slowDiskMax = world.logUniform(10 * World.MILLI, World.SECOND);
        world.at(
                someTime(),
                "disk",
                () -> {
                    node.slowDisk = over ? 0 : before;
                    node.slowDiskMax = longestBefore;
                });
    }

    private void diskError(Node node) {
        world.count("fault.disk error");
        int step = node.disk().steps() + 1 + world.random.nextInt(20);
        if (world.chance(0.5)) {
            node.disk().failAt(step);
        } else {
            node.disk().fullFrom(step);
        }
        world.at(
                someTime(),
                "disk room",
                () -> {
                    node.disk().makeRoom();
                    restartLater(node);
                });
    }

    private void transfer(Node node) {
        if (!node.isRunning()) {
            return;
        }
        Node target = anyNode();
        switch (world.random.nextInt(3)) {
            case 0 -> {
                world.count("fault.raft transfer");
                node.arrive(() -> {
                    var unused = node.runtime().consensus().transferLeader(target.memberId());
                });
            }
            case 1 -> {
                world.count("fault.leader transfer");
                node.arrive(() -> {
                    var unused = node.driver().transferLeader(target.name);
                });
            }
            default -> {
                world.count("fault.leader resigns");
                node.arrive(() -> {
                    var unused = node.driver().resignLeader();
                });
            }
        }
        if (world.chance(0.4)) {
            // Isolate the old leader during the transfer: it may have sent TimeoutNow, but will not
            // learn whether the target won.
            world.at(
                    world.logUniform(World.MILLI, 100 * World.MILLI),
                    "cut off",
                    () -> {
                        if (!over) {
                            isolate(node);
                        }
                    });
        }
    }

    private void priority(Node node) {
        world.count("fault.leader priority");
        Node target = anyNode();
        int value = world.random.nextInt(-1, 5);
        node.arrive(() -> {
            var unused = node.driver().setLeaderPriority(target.name, value);
        });
    }

    /** Corrupts the node's disk, but only if the others can keep a quorum without it. */
    private void damage(Node node) {
        if (!lasting || node.isDamaged() || !mayLose(node)) {
            return;
        }
        node.kill();
        node.damage();
        restartLater(node);
    }

    /** Flips one bit of the log or the stored state. Returns false if the disk has neither. */
    static boolean flipBit(World world, SimulatedDisk disk) {
        List<Map.Entry<Path, Integer>> files =
                disk.files().entrySet().stream()
                        .filter(file -> file.getValue() > 0 && isData(file.getKey().toString()))
                        .toList();
        if (!files.isEmpty()) {
            world.count("fault.damaged record");
            Map.Entry<Path, Integer> file = world.any(files);
            disk.flip(
                    file.getKey(),
                    world.random.nextInt(file.getValue()),
                    world.random.nextInt(Byte.SIZE));
        }
        return !files.isEmpty();
    }

    private static boolean isData(String file) {
        return (file.endsWith(".log") || file.endsWith(".state"))
                && !file.contains(RepairState.SET_ASIDE)
                && !file.endsWith(RepairState.FILE);
    }

    /** Returns the disk with a random subset of its unsynced writes. */
    static SimulatedDisk afterPowerLoss(World world, SimulatedDisk disk) {
        return disk.afterPowerLoss(
                world.any(List.of(SimulatedDisk.Survivors.values())), world.random.nextLong());
    }

    private boolean mayLose(Node node) {
        if (census != null) {
            return census.mayLose(node);
        }
        long gone = nodes.stream().filter(Node::isDamaged).count();
        return gone + 1 <= (nodes.size() - 1) / 2;
    }
}
