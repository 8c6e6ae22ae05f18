package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The regions with a peer on one store, grouped by the peer's role. Counts and totals are
 * maintained incrementally, so reading them is cheap.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class StoreRegions {
    private static final Part[] PARTS = Part.values();

    static final StoreRegions NONE = new StoreRegions(new Regions());

    /** A category of the peers on a store. */
    public enum Part {
        LEADER,
        FOLLOWER,
        LEARNER,
        /** Witness peers. Each is also counted in the leader, follower or learner category. */
        WITNESS,
        /** Pending peers. Each is also counted in the leader, follower or learner category. */
        PENDING
    }

    private final Regions regions;
    private final KeyTree[] places = new KeyTree[PARTS.length];
    private final long[] sizesMib = new long[PARTS.length];
    private int reported;
    private int assumedCount;
    private long assumedMib;
    private long writtenBytesPerSecond;
    private long writtenKeysPerSecond;

    /**
     * Creates an empty index.
     *
     * @param regions all regions, used to look up region ids
     */
    StoreRegions(Regions regions) {
        this.regions = regions;
        for (int part = 0; part < PARTS.length; part++) {
            places[part] = new KeyTree();
        }
    }

    /** Collects the regions of a store in key order, and builds its trees bottom-up. */
    static final class Builder {
        private final StoreRegions store;
        private final KeyTree.Builder[] trees = new KeyTree.Builder[PARTS.length];

        Builder(Regions regions) {
            store = new StoreRegions(regions);
            Arrays.setAll(trees, part -> new KeyTree.Builder());
        }

        void append(RegionStart place, Region region, RegionFlow flow, int peer) {
            int parts = parts(region, peer);
            for (int part = 0; part < PARTS.length; part++) {
                if (has(parts, part)) {
                    trees[part].append(place);
                }
            }
            store.count(region, flow, parts, 1);
        }

        StoreRegions build() {
            Arrays.setAll(store.places, part -> trees[part].build());
            return store;
        }
    }

    /**
     * Adds a region.
     *
     * @param peer the index of this store's peer in the region, as in the next methods
     */
    void add(RegionStart place, Region region, int peer) {
        int parts = parts(region, peer);
        for (int part = 0; part < PARTS.length; part++) {
            if (has(parts, part)) {
                places[part].put(place);
            }
        }
        count(region, region.flow(), parts, 1);
    }

    void remove(Region region, int peer) {
        int parts = parts(region, peer);
        for (int part = 0; part < PARTS.length; part++) {
            if (has(parts, part)) {
                places[part].remove(region.startKey());
            }
        }
        count(region, region.flow(), parts, -1);
    }

    /** Replaces a region that keeps its keys and this peer. Most peers keep their category too. */
    void replace(Region known, Region region, int peer) {
        int before = parts(known, peer);
        int after = parts(region, peer);
        for (int part = 0; before != after && part < PARTS.length; part++) {
            if (has(before & ~after, part)) {
                places[part].remove(region.startKey());
            } else if (has(after & ~before, part)) {
                places[part].put(regions.byStart.atOrBelow(region.startKey()));
            }
        }
        count(known, known.flow(), before, -1);
        count(region, region.flow(), after, 1);
    }

    /**
     * Adds a region's size and load to the totals, or subtracts them.
     *
     * @param sign 1 to add, -1 to subtract
     */
    private void count(Region region, RegionFlow flow, int parts, int sign) {
        for (int part = 0; part < PARTS.length; part++) {
            if (has(parts, part)) {
                sizesMib[part] += sign * flow.sizeMib();
            }
        }
        reported += regions.reported(region) ? sign : 0;
        writtenBytesPerSecond += sign * flow.perSecond(flow.writtenBytes());
        writtenKeysPerSecond += sign * flow.perSecond(flow.writtenKeys());
    }

    /** Returns whether a peer of the region is in the category. */
    public static boolean isPart(Part part, Region region, Peer peer) {
        return has(parts(region, peer.id(), peer.role(), peer.witness()), part.ordinal());
    }

    private static int parts(Region region, int peer) {
        return parts(region, region.peerId(peer), region.role(peer), region.isWitness(peer));
    }

    /** Returns the categories of a peer, with one bit for each {@link Part}. */
    private static int parts(Region region, long peerId, PeerRole role, boolean witness) {
        boolean leads = region.hasLeader() && region.leaderId() == peerId;
        Part main = role == PeerRole.LEARNER ? Part.LEARNER : leads ? Part.LEADER : Part.FOLLOWER;
        return 1 << main.ordinal()
                | (witness ? 1 << Part.WITNESS.ordinal() : 0)
                | (region.isPending(peerId) ? 1 << Part.PENDING.ordinal() : 0);
    }

    private static boolean has(int parts, int part) {
        return (parts & 1 << part) != 0;
    }

    public int count(Part part) {
        return places[part.ordinal()].size();
    }

    /** Returns the number of regions with a peer in any role on this store. */
    public int count() {
        return count(Part.LEADER) + count(Part.FOLLOWER) + count(Part.LEARNER) + assumedCount;
    }

    /**
     * Returns the number of regions that overlap {@code span} and whose peer on this store is in
     * category {@code part}.
     */
    public int count(Part part, KeySpan span) {
        KeyTree tree = places[part.ordinal()];
        return Math.max(0, Regions.end(tree, span) - regions.first(tree, span));
    }

    /**
     * Returns the total approximate size of the regions whose peer on this store is in category
     * {@code part}.
     */
    public long sizeMib(Part part) {
        return sizesMib[part.ordinal()];
    }

    /** Returns the total approximate size of all regions on this store. */
    public long sizeMib() {
        return sizeMib(Part.LEADER) + sizeMib(Part.FOLLOWER) + sizeMib(Part.LEARNER) + assumedMib;
    }

    void assume(int count, long mib) {
        assumedCount = count;
        assumedMib = mib;
    }

    void resetReported() {
        reported = 0;
    }

    /**
     * Returns how many of this store's regions have sent a heartbeat since this member became PD
     * leader.
     */
    public int reported() {
        return reported;
    }

    /** Returns the total write rate of this store's regions, as reported by their leaders. */
    public long writtenBytesPerSecond() {
        return writtenBytesPerSecond;
    }

    public long writtenKeysPerSecond() {
        return writtenKeysPerSecond;
    }

    /**
     * Returns {@code max} regions at even distances, taken from the leaders, followers and learners
     * in proportion. Returns all regions if there are no more than that.
     */
    public List<Region> sample(int max) {
        int size = Math.min(max, count());
        List<Region> sample = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            int position = (int) ((long) i * count() / size);
            int part = 0;
            while (position >= places[part].size()) {
                position -= places[part++].size();
            }
            sample.add(regions.get(places[part], position));
        }
        return sample;
    }

    /**
     * Returns a random region that lies entirely within one of {@code spans} and whose peer on this
     * store is in category {@code part}, or null if there is none. The choice is uniform unless the
     * spans overlap.
     */
    public Region random(Part part, List<KeySpan> spans, RandomGenerator random) {
        KeyTree tree = places[part.ordinal()];
        if (tree.size() == 0) {
            return null;
        }
        int[] from = new int[spans.size()];
        int[] until = new int[spans.size()];
        int all = 0;
        for (int i = 0; i < from.length; i++) {
            from[i] = tree.ceiling(spans.get(i).start());
            until[i] = endInside(tree, spans.get(i));
            all += Math.max(0, until[i] - from[i]);
        }
        if (all == 0) {
            return null;
        }
        int chosen = random.nextInt(all);
        int span = 0;
        while (chosen >= Math.max(0, until[span] - from[span])) {
            chosen -= Math.max(0, until[span] - from[span]);
            span++;
        }
        return regions.get(tree, from[span] + chosen);
    }

    /**
     * Returns the position after the last region that ends within {@code span}. Only the last
     * region that starts in the span can extend beyond its end, so only that region is checked.
     */
    private int endInside(KeyTree tree, KeySpan span) {
        int end = Regions.end(tree, span);
        return end > 0
                        && !span.covers(
                                new KeySpan(span.start(), regions.get(tree, end - 1).endKey()))
                ? end - 1
                : end;
    }
}
