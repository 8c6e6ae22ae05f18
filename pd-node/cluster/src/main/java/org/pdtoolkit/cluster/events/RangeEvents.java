package org.pdtoolkit.cluster.events;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Derives splits and merges from region heartbeats. TiKV does not report merges, and its report of
 * a split may be lost and does not name the parent.
 *
 * <p>The parts of a split report in any order, and any of them may keep the parent's id. The first
 * part replaces the parent in the cache and leaves holes. Each hole remembers the parent, and the
 * event is recorded when the other parts have filled the holes, or after {@link #WAIT_MILLIS}.
 *
 * <p>A cached region from before this term may be hours old, so a difference from it is not an
 * event. A change counts only if the old region has sent a heartbeat in this term, or this leader
 * has approved its split.
 */
final class RangeEvents {
    static final long WAIT_MILLIS = 5_000;
    private static final int APPROVED_MAX = 10_000;

    /** A split whose parts have not all been reported, or not all been recorded. */
    private static final class Split {
        final Region parent;
        final List<Region> parts = new ArrayList<>();
        int keyBytes;
        int holes;
        long unixMillis;
        long dueAt;

        Split(Region parent) {
            this.parent = parent;
        }
    }

    private record Hole(KeySpan span, Split split) {}

    private final Cluster cluster;
    private final EventSink sink;

    /** The disjoint ranges of split parents that no part has reported yet, by start key. */
    private final NavigableMap<Bytes, Hole> holes = new TreeMap<>();

    /** The splits with unrecorded parts, in the order in which they are due. */
    private final Set<Split> waiting = new LinkedHashSet<>();

    /** The versions of unreported regions that were approved to split in this term, by id. */
    private final Map<Long, Long> approved = new LinkedHashMap<>();

    RangeEvents(Cluster cluster, EventSink sink) {
        this.cluster = cluster;
        this.sink = sink;
    }

    /** Notes that a store is splitting this version of the region, so that version is current. */
    void onSplitApproved(long regionId, long version) {
        Region known = cluster.regions().get(regionId);
        if (known != null && !cluster.regions().reported(known)) {
            approved.put(regionId, version);
            if (approved.size() > APPROVED_MAX) {
                approved.remove(approved.keySet().iterator().next());
            }
        }
    }

    void onHeartbeat(RegionChange change) {
        Region region = change.region();
        Region before = change.before();
        boolean sameRange =
                before != null
                        && before.startKey().equals(region.startKey())
                        && before.endKey().equals(region.endKey());
        if (sameRange || (before == null && change.displaced().isEmpty() && holes.isEmpty())) {
            return;
        }
        fillHoles(region, before == null);
        List<Region> absorbed = new ArrayList<>();
        for (Region old : change.displaced()) {
            if (!precedes(old, region)) {
                continue;
            }
            if (region.span().covers(old.span())) {
                absorbed.add(old);
            } else {
                beginSplit(old, region);
            }
        }
        boolean grew = false;
        if (before != null && precedes(before, region)) {
            grew = region.span().covers(before.span());
            if (!grew) {
                beginSplit(before, region);
            }
        }
        if ((grew && current(before)) || absorbed.stream().anyMatch(this::current)) {
            recordMerge(region, grew ? before : null, absorbed);
        }
    }

    /** Splits and merges raise the version. Unsafe recovery recreates regions at version 1. */
    private static boolean precedes(Region old, Region region) {
        return Long.compareUnsigned(old.epoch().version(), region.epoch().version()) < 0;
    }

    /** Returns whether the region is known to have had its cached range during this term. */
    private boolean current(Region cached) {
        Long version = approved.get(cached.id());
        return cluster.regions().reported(cached)
                || (version != null && version == cached.epoch().version());
    }

    private void beginSplit(Region parent, Region part) {
        if (current(parent) && parent.span().overlaps(part.span())) {
            approved.remove(parent.id());
            Split split = new Split(parent);
            addHoles(split, parent.span(), part);
            addPart(split, part);
        }
    }

    private void addHoles(Split split, KeySpan whole, Region part) {
        for (KeySpan rest : whole.minus(part.span())) {
            holes.put(rest.start(), new Hole(rest, split));
            split.holes++;
        }
    }

    /**
     * Removes the region's range from the holes.
     *
     * @param isPart false for a cached region, which can reach into a hole only by a merge
     */
    private void fillHoles(Region region, boolean isPart) {
        Bytes first = holes.floorKey(region.startKey());
        List<Hole> filled = new ArrayList<>();
        for (Hole hole : (first == null ? holes : holes.tailMap(first, true)).values()) {
            if (hole.span().overlaps(region.span())) {
                filled.add(hole);
            } else if (hole.span().start().compareTo(region.startKey()) > 0) {
                break;
            }
        }
        Set<Split> splits = new LinkedHashSet<>();
        for (Hole hole : filled) {
            holes.remove(hole.span().start());
            hole.split().holes--;
            addHoles(hole.split(), hole.span(), region);
            splits.add(hole.split());
        }
        for (Split split : splits) {
            if (isPart && precedes(split.parent, region)) {
                addPart(split, region);
            }
        }
    }

    private void addPart(Split split, Region part) {
        if (waiting.add(split)) {
            split.unixMillis = sink.unixMillis();
            split.dueAt = cluster.now() + WAIT_MILLIS;
        }
        split.parts.add(part);
        split.keyBytes += EventParts.keyBytes(part);
        if (split.holes == 0
                || split.parts.size() >= EventParts.REGIONS_MAX
                || split.keyBytes >= EventParts.KEY_BYTES_MAX) {
            recordSplit(split);
        }
    }

    void tick() {
        while (!waiting.isEmpty() && waiting.iterator().next().dueAt <= cluster.now()) {
            recordSplit(waiting.iterator().next());
        }
    }

    /** Records the splits that still wait for parts. */
    void flush() {
        List.copyOf(waiting).forEach(this::recordSplit);
    }

    private void recordSplit(Split split) {
        waiting.remove(split);
        List<Region> parts = new ArrayList<>(split.parts);
        split.parts.clear();
        split.keyBytes = 0;
        if (!sink.admit(Budget.RANGES, "split", 1)) {
            sink.summarize(EventKind.SPLIT, "splits", EventParts.storeIds(parts), 1);
            return;
        }
        parts.sort(Comparator.comparing(Region::startKey));
        long parent = split.parent.id();
        List<Long> children = EventParts.ids(parts).stream().filter(id -> id != parent).toList();
        String text =
                "region "
                        + Long.toUnsignedString(parent)
                        + " was split"
                        + (children.isEmpty()
                                ? ""
                                : "; new " + EventParts.named("region", children))
                        + (split.holes == 0 ? "" : "; other parts have not reported yet");
        Map<String, String> fields =
                Map.of(
                        "parent", Long.toUnsignedString(parent),
                        "children", EventParts.field(children));
        sink.record(
                Level.INFO,
                "region split",
                event(split.unixMillis, EventKind.SPLIT, text, split.parent, parts, fields));
    }

    /**
     * Records a merge.
     *
     * @param before the target before the merge, or null if that is unknown
     * @param sources empty if the source was not in the cache
     */
    private void recordMerge(Region target, Region before, List<Region> sources) {
        if (!sink.admit(Budget.RANGES, "merge", 1)) {
            sink.summarize(EventKind.MERGE, "merges", EventParts.storeIds(List.of(target)), 1);
            return;
        }
        int from = 0;
        do {
            int until = from;
            for (int bytes = 0;
                    until < Math.min(sources.size(), from + EventParts.REGIONS_MAX)
                            && bytes < EventParts.KEY_BYTES_MAX;
                    until++) {
                bytes += EventParts.keyBytes(sources.get(until));
            }
            recordMergeOf(sources.subList(from, until), target, before);
            from = until;
        } while (from < sources.size());
    }

    private void recordMergeOf(List<Region> sources, Region target, Region before) {
        List<Long> ids = EventParts.ids(sources);
        String subject =
                ids.isEmpty()
                        ? "a region that had not reported was"
                        : EventParts.named("region", ids) + (ids.size() == 1 ? " was" : " were");
        String id = Long.toUnsignedString(target.id());
        List<Region> parts = new ArrayList<>(sources);
        if (before != null) {
            parts.add(before);
        }
        parts.sort(Comparator.comparing(Region::startKey));
        String text = subject + " merged into region " + id;
        Map<String, String> fields = Map.of("target", id, "sources", EventParts.field(ids));
        sink.record(
                Level.INFO,
                "region merge",
                event(sink.unixMillis(), EventKind.MERGE, text, target, parts, fields));
    }

    /** Builds an event that lists the whole region first, and then its parts. */
    private static HistoryEvent event(
            long unixMillis,
            EventKind kind,
            String text,
            Region whole,
            List<Region> parts,
            Map<String, String> fields) {
        List<Region> all = new ArrayList<>(List.of(whole));
        all.addAll(parts);
        return new HistoryEvent(
                unixMillis,
                kind,
                text,
                all.stream().map(Region::id).distinct().toList(),
                EventParts.storeIds(all),
                all.stream().map(EventParts::range).toList(),
                fields,
                0);
    }
}
