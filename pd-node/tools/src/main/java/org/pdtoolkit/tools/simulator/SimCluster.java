package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.SplitID;

/**
 * The simulated stores and regions. Regions grow and split, elect a new leader when a store stops,
 * and execute PD's commands.
 *
 * <p>Used only on the simulator thread.
 */
final class SimCluster {
    /** The default of TiKV's {@code pd-heartbeat-tick-interval}. */
    static final int REGION_HEARTBEAT_SECONDS = 60;

    /** The default of {@code --down-after}. TiKV's {@code max-peer-down-duration} is 600 s. */
    static final int DOWN_AFTER_SECONDS = 10;

    /**
     * The delay between the heartbeats of two regions with consecutive ids. The value is chosen so
     * that heartbeats spread evenly over the heartbeat interval for any set of ids.
     */
    private static final long REPORTS_APART_MILLIS = 37_081;

    /** TiKV's {@code peer-stale-state-check-interval}, and then its heartbeat timer. */
    private static final long HIBERNATED_MILLIS = 360_000;

    private static final long UNREPORTED = Long.MIN_VALUE / 2;
    private static final long ELECTION_MILLIS = 10_000;

    /** The time that a restarted store needs before its peers receive entries. */
    private static final long STARTUP_MILLIS = 1_000;

    private static final long SPLIT_RETRY_MILLIS = 5_000;

    /**
     * How long a leader forced by unsafe recovery stays in place if PD does not end the recovery.
     */
    private static final long FORCED_MILLIS = 60_000;

    /** A tick visits at least this many regions, so every region of a small cluster. */
    private static final int VISITS_MIN = 2_000;

    /** The most ticks that a sweep over all regions takes. */
    private static final int SWEEP_TICKS_MAX = 50;

    /**
     * The simulated workload.
     *
     * @param splitMib the size above which a region requests a split
     * @param writeMibPerSecond the total write rate over all regions
     * @param heartbeatSeconds the interval between two heartbeats of an unchanged region
     * @param downAfterSeconds the time after which leaders report a stopped store's peers as down
     */
    record Load(
            double splitMib, double writeMibPerSecond, int heartbeatSeconds, int downAfterSeconds) {
        Load(double splitMib, double writeMibPerSecond) {
            this(splitMib, writeMibPerSecond, REGION_HEARTBEAT_SECONDS, DOWN_AFTER_SECONDS);
        }

        long heartbeatMillis() {
            return heartbeatSeconds * 1_000L;
        }
    }

    /** Sends requests to PD. Responses arrive as calls to the methods of {@link SimCluster}. */
    interface Pd {
        /** Sends a region heartbeat and returns whether it could be sent. */
        boolean report(SimRegion region);

        /** Requests the ids for splitting the region at {@code keys}. */
        void askSplit(SimRegion region, List<ByteString> keys);

        void reportSplit(List<Region> regions);
    }

    final SimulationStats stats = new SimulationStats();
    final Heartbeats heartbeats = new Heartbeats(this);

    /** The rate at which a store receives snapshots and missed entries. */
    double snapshotMibPerMilli = 0.1;

    /** Whether regions without writes report only after a reconnect, and every six minutes. */
    boolean hibernates;

    private final Load load;
    private final Pd pd;
    private final Map<Long, SimStore> stores = new TreeMap<>();
    private final Map<Long, SimRegion> regions = new HashMap<>();
    private final TreeMap<ByteString, SimRegion> byStart =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /** The regions that the current sweep has not visited yet. */
    private final Queue<SimRegion> sweep = new ArrayDeque<>();

    /** The regions that cannot wait for the sweep: unreported, or with a pending peer. */
    private final Set<SimRegion> due = new LinkedHashSet<>();

    private LongConsumer idListener = id -> {};
    private long lastTick;
    private boolean ignoringCommands;
    private double totalHeat;

    /** MiB written so far to a region with a heat of 1. */
    private double mibPerHeat;

    /**
     * True once any store has deleted a peer that is still listed in the region's Raft
     * configuration.
     */
    private boolean peersDeleted;

    SimCluster(Load load, Pd pd) {
        this.load = load;
        this.pd = pd;
    }

    int heartbeatSeconds() {
        return load.heartbeatSeconds();
    }

    void add(SimStore store) {
        stores.put(store.id, store);
    }

    /** Sets the listener for each id from PD that a new region or peer takes. */
    void onNewId(LongConsumer listener) {
        idListener = listener;
    }

    void add(SimRegion region) {
        region.grownTo = mibPerHeat;
        regions.put(region.id, region);
        byStart.put(region.startKey, region);
    }

    /** Returns all stores except tombstones. */
    Collection<SimStore> stores() {
        return stores.values().stream().filter(store -> !store.removed).toList();
    }

    Collection<SimRegion> regions() {
        return Collections.unmodifiableCollection(byStart.values());
    }

    SimStore store(long id) {
        return stores.get(id);
    }

    SimRegion region(long id) {
        return regions.get(id);
    }

    /** Removes a region whose data is lost, so that another region can take over its key range. */
    void forget(SimRegion region) {
        regions.remove(region.id);
        byStart.remove(region.startKey);
    }

    /** Returns the leader and peer counts of each store as JSON. */
    String distributionJson() {
        StringBuilder text = new StringBuilder("[");
        for (SimStore store : stores()) {
            long led =
                    regions.values().stream()
                            .filter(region -> region.leader().getStoreId() == store.id)
                            .count();
            long held =
                    regions.values().stream().filter(r -> r.peerOnStore(store.id) != null).count();
            text.append(text.length() == 1 ? "" : ",")
                    .append("{\"store\":")
                    .append(store.number)
                    .append(",\"leaders\":")
                    .append(led)
                    .append(",\"peers\":")
                    .append(held)
                    .append('}');
        }
        return text.append(']').toString();
    }

    /** Schedules a heartbeat for every region, as after the first election of its leader. */
    void reportAll() {
        regions.values().forEach(this::reportSoon);
    }

    /**
     * Restarts the heartbeat timers of the regions that the store leads. TiKV reports no region on
     * reconnecting to PD: an idle leader only starts its timer, unless the timer is running.
     */
    void reconnected(SimStore store, long now) {
        if (now >= store.regionTimersEnd) {
            store.regionTimersEnd = now + load.heartbeatMillis();
        }
    }

    /** Stops a store, and returns the number of regions that it led. */
    int stop(SimStore store, long now) {
        store.stoppedAt = now;
        store.lastStop = now;
        int led = 0;
        for (SimRegion region : regions.values()) {
            Peer peer = region.peerOnStore(store.id);
            if (peer != null) {
                led += region.leader().getId() == peer.getId() ? 1 : 0;
                region.stop(peer);
                countQuorumLoss(region);
            }
        }
        return led;
    }

    /**
     * Starts a stopped store, whose peers then catch up one after the other. As in TiKV, a region
     * reports at once only if it had no quorum or its leader had reported the peer as down.
     */
    void restart(SimStore store, long now) {
        boolean down = isDown(store, now);
        double caughtUpAt = now + STARTUP_MILLIS;
        for (SimRegion region : regions.values()) {
            Peer peer = region.peerOnStore(store.id);
            if (peer != null) {
                caughtUpAt += region.missedMib(peer) / snapshotMibPerMilli;
                region.resume(peer, (long) caughtUpAt);
                due.add(region);
                if (down || region.withoutQuorum) {
                    reportSoon(region);
                }
            }
        }
        store.restart(now, (long) caughtUpAt);
    }

    /** Returns whether leaders report the store's peers as down. */
    boolean isDown(SimStore store, long now) {
        return !store.alive() && now - store.stoppedAt > load.downAfterSeconds() * 1_000L;
    }

    private void countQuorumLoss(SimRegion region) {
        boolean lost =
                !region.majority(peer -> isPeerAlive(region, peer) && !region.isBehind(peer));
        stats.quorumLosses += lost && !region.withoutQuorum ? 1 : 0;
        region.withoutQuorum = lost;
    }

    private void reportSoon(SimRegion region) {
        region.reportedAt = UNREPORTED;
        due.add(region);
    }

    /**
     * Returns whether PD has acknowledged every store and a heartbeat was sent for every region.
     */
    boolean allReported() {
        return stores().stream().allMatch(store -> store.acknowledged)
                && regions.values().stream().allMatch(region -> region.reportedAt != UNREPORTED);
    }

    /**
     * Advances the simulation. A large cluster is swept over several ticks, so that a tick takes
     * little time.
     */
    void tick(long now) {
        if (sweep.isEmpty()) {
            sweep.addAll(regions.values());
            totalHeat = sweep.stream().mapToDouble(region -> region.heat).sum();
        }
        double seconds = lastTick == 0 ? 0 : (now - lastTick) / 1_000.0;
        lastTick = now;
        mibPerHeat += load.writeMibPerSecond() * seconds / Math.max(totalHeat, 1e-9);
        boolean losses =
                peersDeleted || stores.values().stream().anyMatch(store -> !store.responds());
        int visits = Math.max(VISITS_MIN, regions.size() / SWEEP_TICKS_MAX);
        List<SimRegion> batch = new ArrayList<>();
        for (Iterator<SimRegion> next = due.iterator(); next.hasNext() && batch.size() < visits; ) {
            batch.add(next.next());
            next.remove();
        }
        for (int i = 0; i < visits && !sweep.isEmpty(); i++) {
            batch.add(sweep.remove());
        }
        for (SimRegion region : batch) {
            // Skip a region that has been merged or lost since it was queued.
            if (regions.containsKey(region.id)) {
                visit(region, losses || region.leaderless, now);
            }
        }
    }

    private void visit(SimRegion region, boolean losses, long now) {
        double mib = region.heat * (mibPerHeat - region.grownTo);
        region.grownTo = mibPerHeat;
        boolean changed = region.caughtUp(now) | (losses && elect(region, now));
        if (region.hasPending()) {
            due.add(region);
        }
        if (losses || region.withoutQuorum) {
            countQuorumLoss(region);
        }
        if (region.forced && now - region.forcedAt >= FORCED_MILLIS) {
            release(region, now);
        }
        if (!losses || isAvailable(region)) {
            grow(region, mib, now);
        } else if (!region.forced) {
            return;
        }
        if (changed || isHeartbeatDue(region, now)) {
            report(region, now);
        }
    }

    private void grow(SimRegion region, double mib, long now) {
        if (mib > 0) {
            region.write(mib);
            region.peers().forEach(peer -> stores.get(peer.getStoreId()).written += mib);
        }
        if (region.sizeMib > load.splitMib() && !region.splitting && now >= region.splitAfter) {
            split(region, List.of());
        }
    }

    boolean isPeerAlive(SimRegion region, Peer peer) {
        return stores.get(peer.getStoreId()).responds()
                && !region.isDeleted(peer)
                && region.stalledPeerId != peer.getId();
    }

    /** Returns the seconds for which the leader reports the peer as down, or 0 if it does not. */
    long downSeconds(SimRegion region, Peer peer, long now) {
        SimStore store = stores.get(peer.getStoreId());
        long since =
                region.stalledPeerId == peer.getId()
                        ? Math.min(region.stalledAt, store.unresponsiveSince())
                        : store.unresponsiveSince();
        return since != SimStore.ALIVE && now - since > load.downAfterSeconds() * 1_000L
                ? (now - since) / 1_000
                : 0;
    }

    /** Returns whether the region has a live, regularly elected leader and a quorum. */
    boolean isAvailable(SimRegion region) {
        return !region.forced
                && !region.leaderless
                && isPeerAlive(region, region.leader())
                && region.majority(peer -> isPeerAlive(region, peer));
    }

    /**
     * Forces a peer to lead a region that has lost its quorum, as in unsafe recovery. The peer
     * stays leader until {@link #release} is called.
     */
    void force(SimRegion region, Peer peer, long now) {
        region.lead(peer.getId());
        region.forced = true;
        region.forcedAt = now;
        report(region, now);
    }

    /** Ends forced leadership. The region resumes if it now has a quorum. */
    void release(SimRegion region, long now) {
        region.forced = false;
        if (isAvailable(region)) {
            region.lead(region.leader().getId());
            report(region, now);
        }
    }

    void deletePeer(SimRegion region, Peer peer) {
        region.markDeleted(peer);
        peersDeleted = true;
    }

    private boolean isHeartbeatDue(SimRegion region, long now) {
        if (region.reportedAt == UNREPORTED) {
            return true;
        }
        long timersEnd = stores.get(region.leader().getStoreId()).regionTimersEnd;
        boolean elapsed =
                hibernates && region.written == 0
                        ? region.reportedAt < timersEnd
                                || now - region.reportedAt >= HIBERNATED_MILLIS
                        : heartbeatSlot(region, now) != heartbeatSlot(region, region.reportedAt);
        return elapsed && now >= timersEnd;
    }

    /**
     * Returns the number of the heartbeat period that contains {@code time}. The periods of each
     * region start at a different offset, so that heartbeats do not arrive in bursts.
     */
    private long heartbeatSlot(SimRegion region, long time) {
        return Math.floorDiv(time - region.id * REPORTS_APART_MILLIS, load.heartbeatMillis());
    }

    /** Sends a region heartbeat, or schedules a retry for the next tick if it cannot be sent. */
    void report(SimRegion region, long now) {
        if (pd.report(region)) {
            region.reportedAt = now;
            region.written = 0;
            region.updated = 0;
            region.read = 0;
        } else {
            reportSoon(region);
            stats.sendFailedAt = now;
        }
    }

    /**
     * Elects a new leader once the old leader has been down for the election timeout. Returns
     * whether the leader changed.
     */
    private boolean elect(SimRegion region, long now) {
        if (!region.leaderless && isPeerAlive(region, region.leader())) {
            return false;
        }
        region.forced = false;
        SimStore store = stores.get(region.leader().getStoreId());
        if (!store.responds() && now - store.unresponsiveSince() < ELECTION_MILLIS) {
            return false;
        }
        if (region.leaderless && now - store.lastStop < ELECTION_MILLIS) {
            return false;
        }
        List<Peer> pending = region.pending();
        Predicate<Peer> able = peer -> isPeerAlive(region, peer) && !pending.contains(peer);
        if (!region.majority(able)) {
            return false;
        }
        List<Peer> voters = region.peers().stream().filter(SimRegion::votes).filter(able).toList();
        region.lead(voters.get((int) (region.id % voters.size())).getId());
        return true;
    }

    void ignoreCommands(boolean ignore) {
        ignoringCommands = ignore;
    }

    /** Executes a command from PD as the region's leader would. */
    void execute(RegionHeartbeatResponse order, long now) {
        stats.commands++;
        SimRegion region = regions.get(order.getRegionId());
        if (ignoringCommands
                || region == null
                || region.splitting
                || !region.epoch().equals(order.getRegionEpoch())
                || !isAvailable(region)) {
            return;
        }
        boolean changed = false;
        if (order.hasTransferLeader()) {
            changed = transfer(region, order.getTransferLeader().getPeer());
        } else if (order.hasChangePeerV2()) {
            changed = change(region, order.getChangePeerV2().getChangesList(), now);
        } else if (order.hasChangePeer()) {
            changed = change(region, List.of(order.getChangePeer()), now);
        } else if (order.hasMerge()) {
            changed = merge(region, order.getMerge().getTarget());
        } else if (order.hasSplitRegion()) {
            split(region, order.getSplitRegion().getKeysList());
        }
        if (changed) {
            stats.changedAt = now;
            if (regions.containsKey(region.id)) {
                report(region, now);
            }
        }
    }

    private boolean transfer(SimRegion region, Peer to) {
        Peer target = region.peer(to.getId());
        if (target == null
                || !SimRegion.votes(target)
                || target.getRole() == PeerRole.DemotingVoter
                || region.isBehind(target)
                || !isPeerAlive(region, target)
                || target.getId() == region.leader().getId()) {
            return false;
        }
        region.lead(target.getId());
        stats.leadersMoved++;
        return true;
    }

    private boolean change(SimRegion region, List<ChangePeer> changes, long now) {
        int before = region.peers().size();
        List<Long> had = region.peers().stream().map(Peer::getId).toList();
        if (!PeerChanges.apply(region, changes, to -> snapshotEnd(region, to, now))) {
            return false;
        }
        List<Peer> added = region.peers().stream().filter(p -> !had.contains(p.getId())).toList();
        added.forEach(peer -> idListener.accept(peer.getId()));
        stats.peersAdded += added.size();
        stats.peersRemoved += before + added.size() - region.peers().size();
        due.add(region);
        return true;
    }

    private long snapshotEnd(SimRegion region, long storeId, long now) {
        SimStore store = stores.get(storeId);
        if (store == null || !store.responds()) {
            return Long.MAX_VALUE;
        }
        long millis = (long) (region.sizeMib / snapshotMibPerMilli);
        store.snapshotsUntil = Math.max(store.snapshotsUntil, now) + millis;
        return store.snapshotsUntil;
    }

    private boolean merge(SimRegion source, Region wanted) {
        SimRegion target = regions.get(wanted.getId());
        if (target == null
                || !target.epoch().equals(wanted.getRegionEpoch())
                || !storeIds(source).equals(storeIds(target))) {
            return false;
        }
        if (target.startKey.equals(source.endKey)) {
            byStart.remove(target.startKey);
            target.startKey = source.startKey;
        } else if (target.endKey.equals(source.startKey)) {
            target.endKey = source.endKey;
        } else {
            return false;
        }
        regions.remove(source.id);
        byStart.remove(source.startKey);
        byStart.put(target.startKey, target);
        target.version = Math.max(source.version, target.version) + 1;
        target.sizeMib += source.sizeMib;
        target.heat += source.heat;
        reportSoon(target);
        stats.merges++;
        return true;
    }

    private static List<Long> storeIds(SimRegion region) {
        return region.peers().stream().map(Peer::getStoreId).sorted().toList();
    }

    /** Returns the region at a position from 0 to 1 in the key space, or null if unavailable. */
    private SimRegion availableAt(double position) {
        // The last region has no key of the workload: PD splits it off for the default keyspace.
        ByteString last = byStart.floorKey(KeyFormat.TIDB.at(1));
        Map.Entry<ByteString, SimRegion> entry =
                last == null ? null : byStart.floorEntry(KeyFormat.of(last).at(position));
        return entry != null && isAvailable(entry.getValue()) ? entry.getValue() : null;
    }

    /** Splits the region at a position from 0 to 1 in the middle, whatever its size. */
    void splitRegionAt(double position) {
        SimRegion region = availableAt(position);
        if (region != null && !region.splitting) {
            split(region, List.of());
        }
    }

    /** Applies the load of hot spots since the last tick. Call this before {@link #tick}. */
    void applyLoad(List<HotSpots.Spot> spots, long now) {
        double seconds = lastTick == 0 ? 0 : (now - lastTick) / 1_000.0;
        for (HotSpots.Spot spot : spots) {
            SimRegion region = availableAt(spot.position());
            if (region != null) {
                serve(region, spot.writeMib() * seconds, spot.readMib() * seconds);
            }
        }
    }

    /** Serves queries that update and read existing rows of the region. */
    void serve(SimRegion region, double writeMib, double readMib) {
        SimStore leader = stores.get(region.leader().getStoreId());
        if (writeMib > 0) {
            region.update(writeMib);
            region.peers().forEach(peer -> stores.get(peer.getStoreId()).written += writeMib);
            region.updated += writeMib;
            leader.updated += writeMib;
        }
        if (readMib > 0) {
            region.read += readMib;
            leader.reads.merge(region.id, readMib, Double::sum);
        }
    }

    private void split(SimRegion region, List<ByteString> asked) {
        List<ByteString> keys = new ArrayList<>();
        for (ByteString key : asked) {
            if (inside(region, key)) {
                keys.add(key);
            }
        }
        if (asked.isEmpty()) {
            ByteString middle = KeyFormat.between(region.startKey, region.endKey);
            if (!middle.isEmpty() && inside(region, middle)) {
                keys.add(middle);
            }
        }
        if (!keys.isEmpty()) {
            region.splitting = true;
            pd.askSplit(region, keys);
        }
    }

    private static boolean inside(SimRegion region, ByteString key) {
        var order = ByteString.unsignedLexicographicalComparator();
        return order.compare(region.startKey, key) < 0
                && (region.endKey.isEmpty() || order.compare(key, region.endKey) < 0);
    }

    /** Handles PD's rejection of a split request; the region retries later. */
    void splitRefused(SimRegion region) {
        region.splitting = false;
        region.splitAfter = lastTick + SPLIT_RETRY_MILLIS;
    }

    /**
     * Splits the region using the ids from PD. The original region keeps the rightmost key range,
     * and the other ranges become new regions.
     */
    void splitGranted(SimRegion region, List<ByteString> keys, List<SplitID> ids) {
        region.splitting = false;
        if (ids.size() != keys.size()) {
            return;
        }
        byStart.remove(region.startKey);
        double part = 1.0 / (keys.size() + 1);
        region.version += keys.size();
        List<SimRegion> parts = new ArrayList<>();
        ByteString start = region.startKey;
        for (int i = 0; i < keys.size(); i++) {
            SimRegion made = part(region, ids.get(i), start, keys.get(i));
            made.sizeMib = region.sizeMib * part;
            made.heat = region.heat * part;
            announceIds(made);
            parts.add(made);
            start = keys.get(i);
        }
        region.startKey = start;
        region.sizeMib *= part;
        region.heat *= part;
        parts.add(region);
        for (SimRegion each : parts) {
            reportSoon(each);
            add(each);
        }
        stats.splits += keys.size();
        pd.reportSplit(parts.stream().map(SimRegion::meta).toList());
    }

    /** Passes the ids of a new region and its peers to the listener. */
    void announceIds(SimRegion region) {
        idListener.accept(region.id);
        region.peers().forEach(peer -> idListener.accept(peer.getId()));
    }

    private static SimRegion part(SimRegion whole, SplitID ids, ByteString start, ByteString end) {
        Region.Builder meta =
                Region.newBuilder()
                        .setId(ids.getNewRegionId())
                        .setStartKey(start)
                        .setEndKey(end)
                        .setRegionEpoch(whole.epoch());
        long leader = 0;
        List<Peer> peers = whole.peers();
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = Peer.newBuilder(peers.get(i)).setId(ids.getNewPeerIds(i)).build();
            meta.addPeers(peer);
            if (peers.get(i).getId() == whole.leader().getId()) {
                leader = peer.getId();
            }
        }
        SimRegion part = new SimRegion(meta.build(), leader, 0);
        for (int i = 0; i < peers.size(); i++) {
            part.inheritLag(meta.getPeers(i), whole, peers.get(i));
        }
        return part;
    }
}
