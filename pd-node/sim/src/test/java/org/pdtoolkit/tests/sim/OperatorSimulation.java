package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A {@link ServerSimulation} with an operator, who takes backups and meets a few incidents while
 * the stores and clients keep running. The operator handles some incidents by hand and the others
 * as {@code pdctl recover} advises. Afterwards the cluster must serve again.
 *
 * <p>The operator keeps only the rules that SAFETY.md sets: clocks are nearly right, the old
 * members are stopped before a recovery, and no quorum of them returns unless each has met the new
 * cluster.
 */
class OperatorSimulation extends ServerSimulation {
    private static final int HOSTS_MAX = 6;
    private static final String FIRST_TOKEN = "simulation";

    final Hosts hosts;
    final Procedures procedures;
    final Histories histories;
    final RecoverAdvice advice;
    private final AllocationClient allocations;
    private Backup lastRestored;
    private int tokens;

    /** Causes the next incident. */
    private final Consumer<OperatorSimulation> incident;

    OperatorSimulation(long seed) {
        this(seed, OperatorSimulation::anyIncident);
    }

    OperatorSimulation(long seed, Consumer<OperatorSimulation> incident) {
        super(seed, true);
        this.incident = incident;
        histories = members.histories;
        hosts = new Hosts(world, members);
        procedures = new Procedures(world, members, hosts, invariants);
        advice = new RecoverAdvice(world, members, hosts, procedures);
        allocations = new AllocationClient(world, members, invariants);
        long lifeTimeMillis = world.logUniform(1_000, 600_000);
        gc.nowMillis = () -> allocations.nowMillis() - lifeTimeMillis;
    }

    @Override
    void play() {
        stores.start(members, invariants, world.between(2, 4));
        world.check(
                hosts.await(120, () -> !stores.model.regions().isEmpty()),
                "the cluster was not bootstrapped");
        allocations.start();
        new SplitWatch(world, members).start();
        admin.tune();
        hosts.sleep(2);
        while (procedures.backups.isEmpty()) {
            procedures.backUp();
            hosts.sleep(1);
        }
        meetIncidents();
        finish();
    }

    /** Causes and handles the run's incidents. */
    void meetIncidents() {
        for (long left = world.between(2, 5); left > 0; left--) {
            work();
            try {
                incident.accept(this);
            } catch (Hosts.Abandoned e) {
                hosts.note("operator.procedure abandoned", "");
            }
            hosts.sleep(world.between(1, 4));
            if (world.chance(0.5)) {
                returnOldMembers();
            }
            if (world.chance(0.7)) {
                advice.follow();
            }
        }
    }

    /** Lets the cluster work for a few seconds, grow, and be backed up. */
    private void work() {
        while (world.chance(0.6)) {
            stores.scaleOut();
        }
        if (world.chance(0.3)) {
            stores.injectFault();
        }
        hosts.sleep(world.between(2, 8));
        if (world.chance(0.4)) {
            procedures.backUp();
            hosts.sleep(world.between(1, 5));
        }
    }

    void anyIncident() {
        if (world.chance(0.15)) {
            deleteFiles();
        } else {
            incidentWithoutDamage();
        }
    }

    void incidentWithoutDamage() {
        switch (world.random.nextInt(14)) {
            case 0, 1 -> wipe();
            case 2 -> loseHosts();
            case 3, 4, 5 -> restoreByHand();
            case 6, 7 -> forceByHand();
            case 8 -> repairByHand();
            case 9, 10 -> join();
            case 11, 12 -> move();
            default -> loseStoreAndRestore();
        }
    }

    /** Returns the hosts of the cluster in use, in random order. */
    List<Node> clusterHosts() {
        List<Node> nodes = new ArrayList<>(hosts.all(histories::isGoodCopy));
        nodes.removeIf(hosts::isLost);
        Collections.shuffle(nodes, new Random(world.random.nextLong()));
        if (nodes.isEmpty()) {
            throw new Hosts.Abandoned();
        }
        return nodes;
    }

    /** Returns the first nodes of the list: usually all but one, otherwise one or all. */
    private List<Node> most(List<Node> nodes) {
        int count = world.any(List.of(1, nodes.size() - 1, nodes.size() - 1, nodes.size()));
        return nodes.subList(0, Math.max(1, count));
    }

    /** Members restart with empty disks, sometimes while the others are down. */
    void wipe() {
        List<Node> nodes = clusterHosts();
        List<Node> wiped = most(nodes);
        List<Node> survivors = nodes.subList(wiped.size(), nodes.size());
        hosts.note("incident.wipe", wiped);
        boolean unnoticed = wiped.size() > nodes.size() / 2 && world.chance(0.5);
        if (unnoticed) {
            survivors.forEach(hosts::lose);
        }
        wiped.forEach(hosts::wipe);
        wiped.forEach(Node::start);
        hosts.sleep(world.between(3, 7));
        if (unnoticed) {
            survivors.forEach(hosts::bringBack);
            if (!survivors.isEmpty() && world.chance(0.5)) {
                // The survivor is the member that looks broken now.
                hosts.note("operator.repair.of the last good copy", survivors.get(0));
                hosts.stop(survivors.get(0));
                procedures.repair(survivors.get(0), wiped, true);
                hosts.start(survivors.get(0));
            }
        }
    }

    /**
     * The files of running members are deleted. Some of these members then restart without data,
     * and a member that keeps its files may lag behind.
     */
    void deleteFiles() {
        List<Node> nodes = clusterHosts();
        List<Node> damaged = new ArrayList<>(world.chance(0.5) ? nodes : most(nodes));
        List<Node> intact = nodes.subList(damaged.size(), nodes.size());
        if (!intact.isEmpty() && world.chance(0.5)) {
            Node lagging = intact.get(0);
            damaged.forEach(node -> members.network().cut(node, lagging, 6 * World.SECOND));
            hosts.sleep(4);
        }
        damaged.removeIf(node -> !node.isRunning());
        hosts.note("incident.files deleted", damaged);
        damaged.forEach(hosts::deleteFiles);
        hosts.sleep(3);
        if (damaged.size() > 1 && world.chance(0.6)) {
            List<Node> restarted = damaged.subList(1, damaged.size());
            hosts.note("incident.damaged members restart", restarted);
            restarted.forEach(Node::kill);
            hosts.sleep(world.between(3, 7));
        }
        advice.follow();
    }

    private void loseHosts() {
        List<Node> nodes = most(clusterHosts());
        hosts.note("incident.hosts lost", nodes);
        nodes.forEach(hosts::lose);
    }

    /** Restores any backup, often the previous one again and with the token of the old cluster. */
    private void restoreByHand() {
        boolean again = lastRestored != null && world.chance(0.6);
        restoreByHand(again ? lastRestored : world.any(procedures.backups));
    }

    void restoreFirstBackup() {
        restoreByHand(procedures.backups.get(0));
    }

    private void restoreByHand(Backup backup) {
        lastRestored = backup;
        List<Node> targets = procedures.firstHosts();
        if (targets.size() > 1 && world.chance(0.4)) {
            hosts.lose(world.any(targets));
        }
        boolean sameToken = world.chance(0.6);
        if (sameToken) {
            hosts.note("operator.restore.same token", "");
        }
        procedures.restore(backup, sameToken ? FIRST_TOKEN : "t" + ++tokens);
    }

    /**
     * Restores the first backup, which lacks most stores, and at once removes a store that was lost
     * with PD. The unknown stores hold ranges that no known store has.
     */
    void loseStoreAndRestore() {
        List<Long> early = stores.ids(store -> true).subList(0, 1);
        for (int i = 0; i < 4; i++) {
            stores.scaleOut();
        }
        hosts.sleep(world.between(10, 15));
        List<Long> alive = stores.ids(store -> !store.isDestroyed());
        List<Long> late = alive.subList(Math.max(0, alive.size() - 3), alive.size());
        for (int second = 0; second < 10; second++) {
            admin.moveRegion(stores.model.regions().get(0).getId(), late);
            hosts.sleep(1);
        }
        hosts.note("incident.store lost", early.toString());
        early.forEach(stores::destroy);
        restoreFirstBackup();
        hosts.sleep(24);
        admin.removeDestroyedStores();
        hosts.sleep(8);
        releaseHold();
    }

    /** Restarts all stores, or forgets a few, and asks PD to end the hold of the safe point. */
    private void releaseHold() {
        hosts.note("operator.release GC hold", "");
        boolean all = world.chance(0.5);
        stores.restart(store -> all || world.chance(0.7));
        hosts.sleep(10);
        gc.releaseHold(false);
    }

    /** Cuts a member off so that it lags, loses the others, and forces a cluster from it. */
    private void forceByHand() {
        List<Node> nodes = clusterHosts();
        Node survivor = nodes.get(0);
        List<Node> others = nodes.subList(1, nodes.size());
        if (world.chance(0.5)) {
            long seconds = world.between(2, 10);
            others.forEach(node -> members.network().cut(node, survivor, seconds * World.SECOND));
            hosts.sleep(seconds);
        }
        others.forEach(hosts::lose);
        procedures.force(survivor, others);
    }

    private void repairByHand() {
        List<Node> nodes = clusterHosts();
        Node node = nodes.get(0);
        hosts.stop(node);
        node.damage();
        procedures.repair(node, nodes.subList(1, nodes.size()), true);
        hosts.start(node);
        hosts.step("start after repair", node);
    }

    /** One or two members join, or fail to. A failed join must not cost the quorum. */
    void join() {
        if (members.nodes.size() + 2 > HOSTS_MAX) {
            return;
        }
        boolean fails = world.chance(0.5);
        List<Node> before = clusterHosts();
        List<Node> newcomers = new ArrayList<>();
        for (long left = world.between(1, 3); left > 0; left--) {
            Node node = hosts.add();
            procedures.addByJoin(node);
            if (fails) {
                hosts.note("incident.join fails", node);
                hosts.lose(node);
            } else {
                hosts.start(node);
                hosts.step("catching up", node);
            }
            newcomers.add(node);
            if (fails && before.stream().noneMatch(n -> hosts.isLost(n) || n.hasEnded())) {
                long served = allocations.timestamps();
                hosts.sleep(3);
                long later = Math.max(served, allocations.timestamps());
                world.check(
                        hosts.await(90, () -> allocations.timestamps() > later),
                        "a failed join costs the quorum");
            }
        }
    }

    private void move() {
        List<Node> nodes = clusterHosts();
        procedures.changeAddresses(world.chance(0.5) ? nodes : nodes.subList(0, 1));
        hosts.sleep(2);
        if (world.chance(0.5)) {
            procedures.updateUrls(nodes.stream().filter(Node::isRunning).toList());
        }
    }

    /**
     * Starts old members with their old data, one after the other. Those that have learned of their
     * exclusion then start together, while the new cluster is out of reach.
     */
    private void returnOldMembers() {
        for (Node node : hosts.all(histories::isReplaced)) {
            hosts.note("incident.old member returns", node);
            hosts.bringBack(node);
            hosts.start(node);
            hosts.await(8, () -> !node.isRunning());
        }
        List<Node> excluded = hosts.all(node -> histories.isReplaced(node) && node.hasEnded());
        if (excluded.size() > 1) {
            hosts.note("incident.excluded members restart", excluded);
            for (Node node : excluded) {
                for (Node other : hosts.all(any -> !excluded.contains(any))) {
                    members.network().cut(node, other, 8 * World.SECOND);
                    members.network().cut(other, node, 8 * World.SECOND);
                }
            }
            excluded.forEach(Node::start);
            hosts.await(8, () -> excluded.stream().noneMatch(Node::isRunning));
        }
    }

    /** Returns the first running member that meets the condition, as soon as it does. */
    Node awaitFirst(String what, Predicate<Node> condition) {
        long end = world.now() + 60 * World.SECOND;
        while (true) {
            List<Node> found = hosts.all(node -> node.isRunning() && condition.test(node));
            if (!found.isEmpty()) {
                return found.get(0);
            }
            world.check(world.now() < end, () -> "no member " + what);
            world.runFor(50 * World.MICRO);
        }
    }

    private void finish() {
        hosts.stopStepFaults();
        members.stopFaults();
        world.check(advice.follow(), () -> "recover's advice leads nowhere: " + advice.last());
        long served = allocations.timestamps();
        await("no timestamps", () -> allocations.timestamps() > served, () -> {});
        long polls = invariants.gc.polls();
        BooleanSupplier polled = () -> invariants.gc.polls() > polls;
        if (hosts.await(12, polled)) {
            heal();
            return;
        }
        if (world.chance(0.5)) {
            // GC ends the hold without the operator.
            heal();
            await("the stores get no safe point", polled, () -> {});
            return;
        }
        stores.heal();
        stores.restart(store -> true);
        // PD cannot tell a destroyed store from one that runs out of its reach.
        boolean force = !stores.ids(StoreClient::isDestroyed).isEmpty();
        await("the stores get no safe point", polled, () -> gc.releaseHold(force));
        heal();
    }

    @Override
    public String toString() {
        return super.toString() + "\n" + hosts.journal();
    }
}
