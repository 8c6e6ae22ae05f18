package org.pdtoolkit.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Command.PeerChange;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

/**
 * Simulates one region on the store side, following TiKV's raftstore: stale and invalid commands
 * are ignored. It does not check that a quorum remains; the test must do that.
 */
public final class SimulatedRegion {
    private final Map<Long, Peer> peers = new TreeMap<>();
    private final Map<Long, Long> readyAt = new TreeMap<>();
    private Region first;
    private final LongPredicate alive;
    private long leader;
    private long confVer;

    /**
     * Creates a simulated region.
     *
     * @param alive returns whether a store is reachable
     */
    public SimulatedRegion(Region first, LongPredicate alive) {
        this.first = first;
        this.alive = alive;
        first.peers().forEach(peer -> peers.put(peer.storeId(), peer));
        leader = first.leader().storeId();
        confVer = first.epoch().confVer();
    }

    /** Sets the key range after a split or a merge. */
    public void keys(KeySpan span, long version, long sizeMib) {
        first =
                first.toBuilder()
                        .span(span)
                        .epoch(new Epoch(version, 0))
                        .flow(RegionFlow.ofSize(sizeMib, sizeMib * 10_000))
                        .build();
    }

    public long leader() {
        return leader;
    }

    public Region report(long now) {
        Region.Builder report = first.toBuilder().peers(List.copyOf(peers.values()));
        for (Peer peer : peers.values()) {
            if (pending(peer, now)) {
                report.pending(peer);
            }
        }
        return report.leader(peers.get(leader))
                .epoch(new Epoch(first.epoch().version(), confVer))
                .build();
    }

    private boolean pending(Peer peer, long now) {
        return readyAt.getOrDefault(peer.id(), 0L) > now || !alive.test(peer.storeId());
    }

    /**
     * Executes the command if it is valid.
     *
     * @param copied the time at which a new peer will have its data
     * @return whether anything changed
     */
    public boolean execute(Command command, long now, long copied) {
        boolean meant =
                command.region().leader().storeId() == leader
                        && command.region().epoch().confVer() == confVer;
        if (!meant) {
            return false;
        }
        if (command.action() instanceof Command.TransferLeader transfer) {
            return lead(transfer.to().storeId(), now);
        }
        if (command.action() instanceof Command.SwitchWitnesses witnesses) {
            return switchWitnesses(witnesses.peers(), copied);
        }
        List<PeerChange> changes =
                command.action() instanceof Command.ChangePeer one
                        ? List.of(one.change())
                        : ((Command.ChangePeers) command.action()).changes();
        if (changes.isEmpty()) {
            return leaveJoint();
        }
        return changes.size() == 1 ? changeOne(changes.get(0), copied) : enterJoint(changes);
    }

    /** Keeps the new peers on some stores from receiving their data in the next seconds. */
    public void delayCopies(LongPredicate stores, long now) {
        readyAt.values().removeIf(at -> at <= now);
        if (!readyAt.isEmpty()) {
            peers.values().stream()
                    .filter(peer -> stores.test(peer.storeId()))
                    .forEach(peer ->
                            readyAt.computeIfPresent(
                                    peer.id(), (id, at) -> Math.max(at, now + 5_000)));
        }
    }

    /** Moves the leader to the store, if its peer is eligible. */
    public boolean lead(long storeId, long now) {
        Peer next = peers.get(storeId);
        if (storeId == leader || next == null || next.isLearner() || pending(next, now)) {
            return false;
        }
        leader = storeId;
        return true;
    }

    private boolean switchWitnesses(List<Peer> changes, long copied) {
        for (Peer peer : changes) {
            Peer old = peers.get(peer.storeId());
            if (old == null || old.id() != peer.id() || old.witness() == peer.witness()) {
                return false;
            }
            peers.put(
                    peer.storeId(), new Peer(old.id(), old.storeId(), old.role(), peer.witness()));
            if (!peer.witness()) {
                readyAt.put(peer.id(), copied);
            }
            confVer++;
        }
        return true;
    }

    private boolean changeOne(PeerChange change, long copied) {
        long storeId = change.peer().storeId();
        Peer old = peers.get(storeId);
        boolean stranger = old != null && old.id() != change.peer().id();
        boolean loses = change.kind() != PeerChange.Kind.ADD_NODE;
        if (joint() || stranger || (loses && storeId == leader)) {
            return false;
        }
        if (change.kind() == PeerChange.Kind.REMOVE_NODE) {
            if (old == null) {
                return false;
            }
            peers.remove(storeId);
        } else {
            PeerRole role = loses ? PeerRole.LEARNER : PeerRole.VOTER;
            if (old == null) {
                readyAt.put(change.peer().id(), copied);
            } else if (old.role() == role) {
                return false;
            }
            peers.put(storeId, change.peer().as(role));
        }
        confVer++;
        return true;
    }

    private boolean enterJoint(List<PeerChange> changes) {
        List<Peer> changed = new ArrayList<>();
        for (PeerChange change : changes) {
            Peer old = peers.get(change.peer().storeId());
            boolean up = change.kind() == PeerChange.Kind.ADD_NODE;
            if (joint() || old == null || old.id() != change.peer().id() || old.isLearner() != up) {
                return false;
            }
            changed.add(old.as(up ? PeerRole.INCOMING_VOTER : PeerRole.DEMOTING_VOTER));
        }
        changed.forEach(peer -> peers.put(peer.storeId(), peer));
        confVer += changes.size();
        return true;
    }

    private boolean leaveJoint() {
        if (!joint() || peers.get(leader).role() == PeerRole.DEMOTING_VOTER) {
            return false;
        }
        for (Peer peer : List.copyOf(peers.values())) {
            if (peer.role().joint()) {
                boolean up = peer.role() == PeerRole.INCOMING_VOTER;
                peers.put(peer.storeId(), peer.as(up ? PeerRole.VOTER : PeerRole.LEARNER));
                confVer++;
            }
        }
        return true;
    }

    public boolean joint() {
        return peers.values().stream().anyMatch(peer -> peer.role().joint());
    }

    /**
     * Returns whether writes can commit: majorities of both the old and the new voters are
     * reachable.
     */
    public boolean quorum(long now) {
        return majority(PeerRole.DEMOTING_VOTER, now) && majority(PeerRole.INCOMING_VOTER, now);
    }

    private boolean majority(PeerRole side, long now) {
        int voters = 0;
        int present = 0;
        for (Peer peer : peers.values()) {
            if (peer.role() == PeerRole.VOTER || peer.role() == side) {
                voters++;
                present += pending(peer, now) ? 0 : 1;
            }
        }
        return 2 * present > voters;
    }
}
