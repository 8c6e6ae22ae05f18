package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * The mistakes of a careless operator that the members can detect, as incidents of an {@link
 * OperatorSimulation}. Its invariants must hold through them, and {@code pdctl recover} must lead
 * back to a healthy cluster. {@link OlderCopySimulation} has the mistake that can lose a write.
 */
final class Slips {
    private final OperatorSimulation run;
    private final World world;
    private final Hosts hosts;

    Slips(OperatorSimulation run) {
        this.run = run;
        world = run.world;
        hosts = run.hosts;
    }

    void any() {
        switch (world.random.nextInt(6)) {
            case 0 -> forceBesideQuorum();
            case 1 -> startEmptyMembers();
            case 2 -> restoreBesideQuorum();
            case 3 -> putOlderCopyBack();
            case 4 -> run.deleteFiles();
            default -> run.incidentWithoutDamage();
        }
    }

    /**
     * Returns the members of a healthy cluster of at least three, in random order. The faults end,
     * because a member can only detect what is within its reach.
     */
    private List<Node> healthyCluster() {
        hosts.stopStepFaults();
        run.members.stopFaults();
        run.advice.follow();
        hosts.sleep(world.between(10, 15));
        List<Node> nodes = run.clusterHosts();
        if (nodes.size() < 3
                || nodes.stream().noneMatch(Node::serving)
                || !nodes.stream().allMatch(node -> node.isRunning() && isVoter(node))
                || nodes.get(0).handler.members().size() != nodes.size()) {
            throw new Hosts.Abandoned();
        }
        return nodes;
    }

    private static boolean isVoter(Node node) {
        return !node.runtime().consensus().isLearner();
    }

    /** Forces a member that was down, while the others serve or have just lost their leader. */
    void forceBesideQuorum() {
        List<Node> nodes = healthyCluster();
        Node node = nodes.get(0);
        hosts.note("slip.force beside a quorum", node);
        hosts.stop(node);
        world.runFor(world.logUniform(World.MILLI, 10 * World.SECOND));
        if (world.chance(0.3)) {
            nodes.get(1).kill();
            nodes.get(1).start();
        }
        Procedures.deleteForceMarker(node);
        run.histories.isCareless = true;
        node.forceNewCluster = true;
        hosts.start(node);
        node.forceNewCluster = false;
        run.histories.isCareless = false;
        world.check(!node.isRunning(), () -> "a member is forced beside a quorum: " + node.name);
        hosts.start(node);
    }

    /** Starts a majority, or one member that names only itself, with empty disks. */
    void startEmptyMembers() {
        List<Node> nodes = healthyCluster();
        boolean alone = world.chance(0.5);
        List<Node> wiped = nodes.subList(0, alone ? 1 : nodes.size() - 1);
        List<Node> survivors = nodes.subList(wiped.size(), nodes.size());
        hosts.note("slip.empty members", wiped);
        survivors.forEach(hosts::lose);
        wiped.forEach(hosts::wipe);
        if (alone) {
            run.procedures.configure(wiped.get(0), onlyItself(wiped.get(0)));
        }
        wiped.forEach(Node::start);
        hosts.sleep(world.between(3, 7));
        survivors.forEach(hosts::bringBack);
        hosts.sleep(10);
    }

    /** Restores one member as a cluster of its own, while the others keep serving. */
    void restoreBesideQuorum() {
        Node node = healthyCluster().get(0);
        hosts.note("slip.restore beside a quorum", node);
        hosts.stop(node);
        hosts.wipe(node);
        hosts.sleep(6);
        Backup backup = run.procedures.newestBackup();
        run.members.restore(node, backup, onlyItself(node));
        run.histories.onRestoredBesideCluster(node, backup);
        hosts.start(node);
        hosts.sleep(12);
    }

    private static InitialCluster onlyItself(Node node) {
        return new InitialCluster(Map.of(node.name, Procedures.peerUrls(node)), "alone");
    }

    /** Puts an older copy back, and starts it beside a member that has missed the same writes. */
    void putOlderCopyBack() {
        List<Node> nodes = healthyCluster();
        Node rolledBack = nodes.get(0);
        Node behind = nodes.get(1);
        hosts.note("slip.older copy", rolledBack);
        hosts.stop(behind);
        SimulatedDisk older = rolledBack.disk().afterKill();
        hosts.sleep(world.between(8, 15));
        hosts.stop(rolledBack);
        hosts.sleep(world.between(0, 6));
        rolledBack.setDisk(older);
        run.histories.onEmptied(rolledBack);
        hosts.start(rolledBack);
        hosts.start(behind);
        hosts.sleep(10);
    }
}
