package org.pdtoolkit.cluster.region;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.Coverage;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Records the hot regions in the member's {@link History}, for the table that TiDB shows. The PD
 * leader samples the hot peers every {@code hot-regions-write-interval}, and each member keeps its
 * samples for {@code hot-regions-reserved-days}. As in PD, 0 days stops both recording and expiry.
 *
 * <p>Source: PD's {@code pkg/storage/hot_region_storage.go}.
 *
 * <p>Thread-safe.
 */
public final class HotRegionStorage {
    /** The most entries of a page, unless a single sample has more. */
    static final int PAGE_ENTRIES = 10_000;

    private static final Logger LOG = LogManager.getLogger(HotRegionStorage.class);

    private final PdScheduling cluster;
    private final PdKv kv;
    private final History history;
    private final LegacyHotRegionFiles legacy;
    private final TimeSource clock;
    private final Executor background;

    /** The time of the last sample. Accessed only by the thread that calls {@link #tick}. */
    private long sampledNanos;

    /**
     * The first entries of a time range, oldest first.
     *
     * @param next the start time for the next page; empty on the last page
     */
    public record Page(List<HotRegionEntry> entries, OptionalLong next, Coverage coverage) {}

    /**
     * @param background the executor for file I/O
     */
    public HotRegionStorage(
            PdScheduling cluster,
            PdKv kv,
            History history,
            Path dataDir,
            TimeSource clock,
            Executor background) {
        this.cluster = cluster;
        this.kv = kv;
        this.history = history;
        this.legacy = new LegacyHotRegionFiles(dataDir);
        this.clock = clock;
        this.background = background;
        this.sampledNanos = clock.monotonicNanos();
    }

    /** Applies the retention, and takes a sample if one is due. Call this every few seconds. */
    public void tick() {
        logFailure(applyRetention());
        ConfigDocument config = ConfigDocument.of(cluster.records());
        long nanos = clock.monotonicNanos();
        if ((nanos - sampledNanos) / 1_000_000 < config.get(ScheduleRows.HOT_REGIONS_WRITE_INTERVAL)
                || config.get(ScheduleRows.HOT_REGIONS_RESERVED_DAYS) == 0) {
            return;
        }
        sampledNanos = nanos;
        long now = clock.wallMillis();
        // The encoding does not use the executor, where slow queries could delay or reject it.
        logFailure(
                cluster.query(state -> takeSample(state, now))
                        .thenAccept(sample ->
                                HotRegionCodec.encode(
                                        sample,
                                        record ->
                                                history.append(
                                                        HistoryStream.HOT_REGIONS, now, record))));
    }

    private static void logFailure(CompletableFuture<Void> task) {
        task.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.debug("skipped a step of the hot region history: {}", failure.toString());
            }
        });
    }

    /** Reads the setting from the local replica, because followers expire their samples too. */
    private CompletableFuture<Void> applyRetention() {
        return CompletableFuture.completedFuture(null)
                .thenRunAsync(
                        () -> {
                            // Until the replica has the cluster, the default may not be its
                            // setting.
                            if (readLocal(KeyPath.CLUSTER) != null) {
                                keepDays(
                                        ConfigDocument.of(readLocal(KeyPath.CONFIG))
                                                .get(ScheduleRows.HOT_REGIONS_RESERVED_DAYS));
                            }
                        },
                        background);
    }

    private Bytes readLocal(String path) {
        KeyValue stored = kv.read(Op.Range.of(kv.key(path)).asSerializable()).join().first();
        return stored == null ? null : stored.value();
    }

    private void keepDays(long days) {
        if (days <= 0 || days > Long.MAX_VALUE / LegacyHotRegionFiles.DAY_MILLIS) {
            history.setRetention(HistoryStream.HOT_REGIONS, Long.MAX_VALUE);
            return;
        }
        long millis = days * LegacyHotRegionFiles.DAY_MILLIS;
        history.setRetention(HistoryStream.HOT_REGIONS, millis);
        legacy.expire(clock.wallMillis() - millis);
    }

    private static List<HotRegionEntry> takeSample(Scheduling state, long now) {
        List<HotRegionEntry> regions = new ArrayList<>();
        for (Traffic traffic : Traffic.values()) {
            for (StoreLoad store : state.cluster().hot().peerLoads(traffic)) {
                for (HotPeer hot : store.peers()) {
                    Region region = state.cluster().regions().get(hot.regionId());
                    Peer peer = region == null ? null : region.peerOn(hot.storeId());
                    if (peer != null) {
                        regions.add(HotRegionEntry.of(hot, region, peer, now));
                    }
                }
            }
        }
        return regions;
    }

    /**
     * Returns the first matching entries in a time range. Blocks on the disk.
     *
     * @param since the inclusive start, in Unix milliseconds
     * @param until the inclusive end, in Unix milliseconds
     */
    public Page find(long since, long until, Predicate<HotRegionEntry> wanted) {
        Collector collector = new Collector(since, until, wanted);
        List<Coverage.Gap> gaps = new ArrayList<>(legacy.read(collector::canSkip, collector::add));
        Coverage coverage = history.scan(HistoryStream.HOT_REGIONS, since, until, collector);
        gaps.addAll(coverage.gaps());
        return new Page(
                collector.samples.values().stream().flatMap(List::stream).toList(),
                collector.last < until ? OptionalLong.of(collector.last + 1) : OptionalLong.empty(),
                new Coverage(coverage.periods(), gaps));
    }

    /** Keeps the earliest samples that fit on a page. */
    private static final class Collector implements History.Visitor {
        private final long first;
        private final Predicate<HotRegionEntry> wanted;
        private final NavigableMap<Long, List<HotRegionEntry>> samples = new TreeMap<>();
        private long last;
        private int count;

        Collector(long first, long last, Predicate<HotRegionEntry> wanted) {
            this.first = first;
            this.last = last;
            this.wanted = wanted;
        }

        @Override
        public void visit(long timeMillis, long position, ByteBuffer payload) {
            if (!canSkip(timeMillis, timeMillis)) {
                HotRegionCodec.decode(timeMillis, payload, this::add);
            }
        }

        @Override
        public boolean canSkip(long since, long until) {
            return until < first || since > last;
        }

        void add(HotRegionEntry entry) {
            if (entry.updateTime() > last || !wanted.test(entry)) {
                return;
            }
            samples.computeIfAbsent(entry.updateTime(), time -> new ArrayList<>()).add(entry);
            count++;
            while (count > PAGE_ENTRIES && samples.size() > 1) {
                last = samples.lastKey() - 1;
                count -= samples.pollLastEntry().getValue().size();
            }
        }
    }
}
