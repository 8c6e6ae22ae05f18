package org.pdtoolkit.cluster.region;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.JsonTree;

/**
 * Stores the history of hot regions, which TiDB shows as a table. The PD leader appends one line
 * per hot peer to a daily file, by default every ten minutes. The files are not replicated, so each
 * member has only the history that it recorded while it was leader.
 *
 * <p>Source: PD's {@code pkg/storage/hot_region_storage.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class HotRegionStorage {
    private static final Logger LOG = LogManager.getLogger(HotRegionStorage.class);
    private static final String SUFFIX = ".jsonl";

    private final PdScheduling cluster;
    private final Path folder;
    private final LongSupplier unixMillis;
    private final Executor disk;

    /** The time of the last write. Accessed only by the thread that calls {@link #tick}. */
    private long writtenMillis;

    /** The hot peers at one point in time, and the current retention period. */
    private record Sample(List<HotRegionEntry> regions, long keptDays) {}

    /**
     * @param folder the directory of the files; created on the first write
     * @param disk the executor for file I/O
     */
    public HotRegionStorage(
            PdScheduling cluster, Path folder, LongSupplier unixMillis, Executor disk) {
        this.cluster = cluster;
        this.folder = folder;
        this.unixMillis = unixMillis;
        this.disk = disk;
        this.writtenMillis = unixMillis.getAsLong();
    }

    /**
     * Records the hot regions if {@code hot-regions-write-interval} has passed. Call this every few
     * seconds.
     */
    public void tick() {
        long now = unixMillis.getAsLong();
        long interval =
                ConfigDocument.of(cluster.records()).get(ScheduleRows.HOT_REGIONS_WRITE_INTERVAL);
        if (now - writtenMillis < interval) {
            return;
        }
        writtenMillis = now;
        var unused =
                cluster.query(state -> takeSample(state, now))
                        .thenCompose(moment -> onDisk(() -> write(moment, now)))
                        .exceptionally(
                                failure -> {
                                    LOG.debug(
                                            "skipped recording the hot region history: {}",
                                            failure.toString());
                                    return null;
                                });
    }

    private static Sample takeSample(Scheduling state, long now) {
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
        return new Sample(
                regions, state.cluster().settings().count(Setting.HOT_REGIONS_RESERVED_DAYS));
    }

    private static LocalDate day(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneOffset.UTC);
    }

    private synchronized Void write(Sample moment, long now) {
        StringBuilder lines = new StringBuilder();
        for (HotRegionEntry region : moment.regions()) {
            lines.append(JsonTree.encode(HotRegionJson.toJson(region)).toUtf8()).append('\n');
        }
        try {
            Files.createDirectories(folder);
            LocalDate oldest = day(now).minusDays(moment.keptDays());
            for (LocalDate day : days()) {
                if (day.isBefore(oldest)) {
                    Files.delete(file(day));
                }
            }
            if (moment.keptDays() > 0 && lines.length() > 0) {
                Files.writeString(
                        file(day(now)),
                        lines,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        } catch (IOException e) {
            LOG.warn("cannot write the hot region history to {}: {}", folder, e.toString());
        }
        return null;
    }

    private Path file(LocalDate day) {
        return folder.resolve(day + SUFFIX);
    }

    /** Returns the days that have a file, in ascending order. */
    private List<LocalDate> days() throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("\\d{4}-\\d\\d-\\d\\d\\" + SUFFIX))
                    .map(name -> LocalDate.parse(name.replace(SUFFIX, "")))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Returns the matching entries in a time range.
     *
     * @param from the inclusive start, in Unix milliseconds
     * @param until the inclusive end, in Unix milliseconds
     */
    public CompletableFuture<List<HotRegionEntry>> find(
            long from, long until, Predicate<HotRegionEntry> wanted) {
        long last = Math.min(until, unixMillis.getAsLong());
        long first = Math.min(from, last);
        return onDisk(
                () -> {
                    List<HotRegionEntry> found = new ArrayList<>();
                    try {
                        for (LocalDate day : days()) {
                            if (!day.isBefore(day(first)) && !day.isAfter(day(last))) {
                                read(day, from, until, wanted, found);
                            }
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return found;
                });
    }

    private <T> CompletableFuture<T> onDisk(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, disk);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(new KvException(KvError.TOO_MANY_REQUESTS));
        }
    }

    private void read(
            LocalDate day,
            long from,
            long until,
            Predicate<HotRegionEntry> wanted,
            List<HotRegionEntry> found)
            throws IOException {
        try (Stream<String> lines = Files.lines(file(day), StandardCharsets.UTF_8)) {
            lines.forEach(
                    text -> {
                        HotRegionEntry entry = HotRegionJson.parse(text);
                        if (entry != null
                                && entry.updateTime() >= from
                                && entry.updateTime() <= until
                                && wanted.test(entry)) {
                            found.add(entry);
                        }
                    });
        }
    }
}
