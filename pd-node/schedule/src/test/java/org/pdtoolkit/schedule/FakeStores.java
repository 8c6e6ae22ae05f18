package org.pdtoolkit.schedule;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Fake stores that execute commands immediately and report the result. They track the cost of all
 * moves, and count how often a region moves back to a store that it had left.
 */
public final class FakeStores {
    private static final long MIB = 1L << 20;

    private final Cluster cluster;
    private final OperatorController operators;
    private final Map<Long, Set<Long>> left = new HashMap<>();
    private boolean splits = true;
    private int commands;
    private int peersMoved;
    private int leadersMoved;
    private int comebacks;

    public FakeStores(Cluster cluster, OperatorController operators) {
        this.cluster = cluster;
        this.operators = operators;
    }

    /** Makes the stores ignore split commands from now on, as a store with a full disk does. */
    void splitNoMore() {
        splits = false;
    }

    /** Executes all pending commands, and the commands that follow from them. */
    public void executeCommands() {
        for (List<Command> all = operators.takeCommands();
                !all.isEmpty();
                all = operators.takeCommands()) {
            for (Command command : all) {
                commands++;
                if (!splits && command.action() instanceof Command.Split) {
                    continue;
                }
                Region known = cluster.regions().get(command.region().id());
                Region changed = changed(known, command);
                cluster.regions().put(changed);
                operators.onHeartbeat(changed);
            }
        }
    }

    private Region changed(Region region, Command command) {
        SimulatedRegion stores = new SimulatedRegion(region, store -> true);
        if (!stores.execute(command, cluster.now(), cluster.now())) {
            throw new IllegalArgumentException("no store obeys " + command);
        }
        Region changed = stores.report(cluster.now());
        leadersMoved += changed.leader().storeId() == region.leader().storeId() ? 0 : 1;
        for (Peer peer : region.peers()) {
            if (changed.peerOn(peer.storeId()) == null) {
                left.computeIfAbsent(region.id(), id -> new HashSet<>()).add(peer.storeId());
            }
        }
        for (Peer peer : changed.peers()) {
            if (region.peerOn(peer.storeId()) == null) {
                peersMoved++;
                boolean back = left.getOrDefault(region.id(), Set.of()).contains(peer.storeId());
                comebacks += back ? 1 : 0;
            }
        }
        return changed;
    }

    /** Sends a heartbeat with the disk usage of every store that is up. */
    public void report(long capacityMib) {
        for (Store store : cluster.stores().all()) {
            long used = cluster.regions().onStore(store.id()).sizeMib();
            store.heartbeat(
                    StoreStats.ofSpace(capacityMib * MIB, (capacityMib - used) * MIB, used * MIB),
                    cluster.now());
        }
    }

    public int commands() {
        return commands;
    }

    public int peersMoved() {
        return peersMoved;
    }

    public int leadersMoved() {
        return leadersMoved;
    }

    /** Returns how many times a region got a peer on a store that it had been moved off earlier. */
    public int comebacks() {
        return comebacks;
    }
}
