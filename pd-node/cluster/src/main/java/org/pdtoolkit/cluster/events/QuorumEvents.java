package org.pdtoolkit.cluster.events;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.IdMap;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Records the regions that lose or regain their quorum.
 *
 * <p>A region without a quorum has no leader and sends no heartbeat, so the loss is derived from
 * the stores: whenever the set of lost stores changes, all regions are scanned, a page per tick. A
 * quorum is regained when enough stores are back and the region has sent a heartbeat again.
 */
final class QuorumEvents {
    /**
     * TiKV reports each region once a minute. Until this time into the term, an unreported region
     * may have moved away from the lost stores, so it is only suspected.
     */
    static final long CACHE_TRUSTED_MILLIS = 75_000;

    static final long BATCH_MILLIS = 1_000;
    private static final int PAGE_REGIONS = 4_096;

    private enum Status {
        LOST("lost", Level.WARN, "lost quorum"),
        REGAINED("regained", Level.INFO, "regained quorum"),
        REPLACED("replaced", Level.INFO, "without a quorum ceased to exist");

        final String label;
        final Level level;
        final String phrase;

        Status(String label, Level level, String phrase) {
            this.label = label;
            this.level = level;
            this.phrase = phrase;
        }
    }

    private final Cluster cluster;
    private final EventSink sink;
    private final long trustedAt;
    private final IdMap lost = new IdMap();
    private final IdMap suspected = new IdMap();

    /** The regions of {@link #lost} that have sent a heartbeat since. */
    private final IdMap heard = new IdMap();

    /** The sorted ids of the stores that are silent, stalled or Tombstone. */
    private long[] lostStores = {};

    private boolean cacheTrusted;
    private boolean scanDue;

    /** The last region that the running scan has checked; null if no scan is running. */
    private Region scanned;

    // The regions for the next event, which all have the same status.
    private final List<Region> batch = new ArrayList<>();
    private Status batchStatus = Status.LOST;
    private int batchKeyBytes;
    private long batchUnixMillis;
    private long batchDueAt;

    QuorumEvents(Cluster cluster, EventSink sink) {
        this.cluster = cluster;
        this.sink = sink;
        trustedAt = cluster.now() + CACHE_TRUSTED_MILLIS;
    }

    /** Continues the losses that earlier PD leaders have recorded. */
    void resume(OpenIncidents incidents) {
        for (long id : incidents.regionsWithoutQuorum()) {
            Region region = cluster.regions().get(id);
            if (region != null) {
                lost.put(region);
            }
        }
    }

    static boolean isLoss(HistoryEvent event) {
        return Status.LOST.label.equals(event.fields().get("status"));
    }

    void setLostStores(List<Long> storeIds) {
        flush();
        lostStores = storeIds.stream().mapToLong(Long::longValue).sorted().toArray();
        scanDue = true;
    }

    void tick() {
        if (!cacheTrusted && cluster.now() >= trustedAt) {
            cacheTrusted = true;
            scanDue |= lostStores.length > 0;
        }
        if (scanned != null || scanDue) {
            scanDue &= scanned != null;
            List<Region> page = cluster.regions().page(scanned, PAGE_REGIONS);
            page.forEach(this::check);
            scanned = page.size() < PAGE_REGIONS ? null : page.getLast();
        }
        if (cluster.now() >= batchDueAt) {
            flush();
        }
    }

    private void check(Region region) {
        long id = region.id();
        if (hasQuorum(region)) {
            if (heard.get(id) != null) {
                end(region, Status.REGAINED);
            }
        } else if (lost.get(id) == null) {
            if (cacheTrusted || cluster.regions().reported(region)) {
                suspected.remove(id);
                lost.put(region);
                add(region, Status.LOST);
            } else {
                suspected.put(region);
            }
        }
    }

    private boolean hasQuorum(Region region) {
        List<Peer> peers = region.peers();
        for (int i = 0; i < peers.size(); i++) {
            if (isLost(peers.get(i))) {
                return Quorum.holds(peers, index -> !isLost(peers.get(index)));
            }
        }
        return true;
    }

    private boolean isLost(Peer peer) {
        return Arrays.binarySearch(lostStores, peer.storeId()) >= 0;
    }

    void onHeartbeat(RegionChange change) {
        if (lost.size() == 0 && suspected.size() == 0) {
            return;
        }
        change.displaced().forEach(this::onRemoved);
        Region region = change.region();
        Region suspect = suspected.get(region.id());
        if (suspect != null) {
            suspected.remove(region.id());
            // The cached peers were right, so the previous PD leader may have recorded the loss.
            if (suspect.epoch().confVer() == region.epoch().confVer()) {
                lost.put(region);
            }
        }
        if (lost.get(region.id()) == null) {
            return;
        }
        // A heartbeat alone proves nothing: a leader takes up to 20 s to notice a lost quorum.
        if (hasQuorum(region)) {
            end(region, Status.REGAINED);
        } else {
            heard.put(region);
        }
    }

    void onRemoved(Region region) {
        suspected.remove(region.id());
        if (lost.get(region.id()) != null) {
            end(region, Status.REPLACED);
        }
    }

    private void end(Region region, Status status) {
        lost.remove(region.id());
        heard.remove(region.id());
        add(region, status);
    }

    private void add(Region region, Status status) {
        if (status != batchStatus
                || batch.size() >= EventParts.REGIONS_MAX
                || batchKeyBytes >= EventParts.KEY_BYTES_MAX) {
            flush();
        }
        if (batch.isEmpty()) {
            batchStatus = status;
            batchUnixMillis = sink.unixMillis();
            batchDueAt = cluster.now() + BATCH_MILLIS;
        }
        batch.add(region);
        batchKeyBytes += EventParts.keyBytes(region);
    }

    /** Records the regions that wait for others to share their event. */
    void flush() {
        if (batch.isEmpty()) {
            return;
        }
        List<Region> regions = List.copyOf(batch);
        batch.clear();
        batchKeyBytes = 0;
        Status status = batchStatus;
        List<Long> stores =
                regions.stream()
                        .flatMap(region -> region.peers().stream())
                        .filter(peer ->
                                !peer.isLearner() && (status != Status.LOST || isLost(peer)))
                        .map(Peer::storeId)
                        .distinct()
                        .sorted(Long::compareUnsigned)
                        .toList();
        if (!sink.admit(Budget.QUORUM_REGIONS, status.label, regions.size())) {
            sink.summarize(EventKind.QUORUM, "regions " + status.phrase, stores, regions.size());
            return;
        }
        List<Long> ids = regions.stream().map(Region::id).sorted(Long::compareUnsigned).toList();
        boolean stalled = stores.stream().anyMatch(id -> cluster.assess(id).is(State.STALLED));
        String missing = stalled ? ": no regular heartbeat from " : ": no heartbeat from ";
        String text =
                EventParts.named("region", ids)
                        + " "
                        + status.phrase
                        + (status == Status.LOST
                                ? missing + EventParts.named("store", stores)
                                : "");
        sink.record(
                status.level,
                "region quorum",
                new HistoryEvent(
                        batchUnixMillis,
                        EventKind.QUORUM,
                        text,
                        ids,
                        stores,
                        regions.stream().map(EventParts::range).toList(),
                        Map.of("status", status.label),
                        0));
    }
}
