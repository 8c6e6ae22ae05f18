package org.pdtoolkit.ctl.tidb;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Looks up tables and regions by id when they are first shown. A lookup never fails: after an
 * error, or once a quick cache has used its time, it returns what is cached or what TiDB can still
 * list. Entries, errors and the time used expire, because {@code top} and {@code events --follow}
 * run for hours.
 *
 * <p>Thread-safe.
 */
final class NameCache {
    /** How long a command waits for TiDB unless the user has asked for names. */
    static final Duration QUICK_TIMEOUT = Duration.ofSeconds(1);

    private static final long QUICK_TOTAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int QUEUED_MAX = 256;
    private static final int ENTRIES_MAX = 1_000_000;

    /** A result, which is {@code null} for an id that does not exist. */
    private record Entry<T>(T value, long nanos) {}

    private final Map<Long, Entry<TableInfo>> tables = new ConcurrentHashMap<>();
    private final Map<Long, Entry<KeySpan>> regions = new ConcurrentHashMap<>();
    private final Tidb tidb;
    private final boolean quick;
    private final Executor loader;
    private final Consumer<String> notes;
    private final LongSupplier clock;
    private volatile Map<Long, TableInfo> listed = Map.of();
    private long periodStart;
    private long usedNanos;
    private long regionNanos;
    private boolean suspended;
    private boolean noted;

    /**
     * Creates a cache.
     *
     * @param loader runs the requests
     * @param notes takes the one note that explains missing names
     */
    NameCache(
            Tidb tidb, boolean quick, Executor loader, Consumer<String> notes, LongSupplier nanos) {
        this.tidb = tidb;
        this.quick = quick;
        this.loader = loader;
        this.notes = notes;
        clock = nanos;
        periodStart = nanos.getAsLong();
    }

    /**
     * Returns a loader with a thread of its own. It drops requests, which the next frame repeats.
     */
    static Executor background() {
        ThreadPoolExecutor loader =
                new ThreadPoolExecutor(
                        1,
                        1,
                        1,
                        TimeUnit.MINUTES,
                        new ArrayBlockingQueue<>(QUEUED_MAX),
                        task -> {
                            Thread thread = new Thread(task, "pdctl-names");
                            thread.setDaemon(true);
                            return thread;
                        },
                        new ThreadPoolExecutor.DiscardOldestPolicy());
        loader.allowCoreThreadTimeOut(true);
        return loader;
    }

    /** Returns the table that has this id or a partition with it, or {@code null}. */
    TableInfo table(long id) {
        TableInfo defined = lookup(tables, id, () -> attempt(schema -> loadTable(schema, id)));
        TableInfo known = tables.containsKey(id) ? defined : listed.get(id);
        return known == null || known.name().isEmpty() ? null : known;
    }

    /** Returns all tables. After a failure, later calls do not wait for TiDB again. */
    synchronized Catalog catalog(SortedSet<Long> startIds) {
        Schema schema = suspended ? null : tidb.schemaIfAny(false, this::suspend);
        if (schema == null) {
            return Catalog.of(listed.values(), startIds, "TiDB cannot be read");
        }
        Catalog catalog = Catalog.read(schema, startIds, Set.of(), tidb.timeLimit());
        if (!catalog.isComplete()) {
            listed =
                    catalog.tables().stream()
                            .collect(
                                    Collectors.toMap(
                                            TableInfo::id, table -> table, (first, same) -> first));
            suspend(catalog.note());
        }
        return catalog;
    }

    private void loadTable(Schema schema, long id) {
        Entry<TableInfo> entry = new Entry<>(schema.byId(id), clock.getAsLong());
        (entry.value() == null ? List.of(id) : entry.value().ids())
                .forEach(each -> tables.put(each, entry));
    }

    /** Returns the keys of a region, or {@code null}. They come from PD, so they need no TiDB. */
    KeySpan region(long id) {
        return lookup(regions, id, () -> loadRegion(id));
    }

    private synchronized void loadRegion(long id) {
        long start = startRequest();
        if (quick && regionNanos > QUICK_TOTAL_NANOS) {
            return;
        }
        Region region =
                Cancellation.orElse(
                        () ->
                                RegionScan.byId(
                                        new PdClient(tidb.connection()), Long.toUnsignedString(id)),
                        null);
        regions.put(id, new Entry<>(region == null ? null : region.span(), clock.getAsLong()));
        regionNanos += clock.getAsLong() - start;
    }

    /** Returns the time, and resets the failure and the time used once they have expired. */
    private long startRequest() {
        long now = clock.getAsLong();
        if (now - periodStart > EXPIRY_NANOS) {
            periodStart = now;
            usedNanos = 0;
            regionNanos = 0;
            suspended = false;
        }
        return now;
    }

    private <T> T lookup(Map<Long, Entry<T>> cache, long id, Runnable load) {
        if (!isFresh(cache.get(id))) {
            loader.execute(() -> {
                if (cache.size() > ENTRIES_MAX) {
                    cache.clear();
                }
                if (!isFresh(cache.get(id))) {
                    load.run();
                }
            });
        }
        Entry<T> entry = cache.get(id);
        return entry == null ? null : entry.value();
    }

    private boolean isFresh(Entry<?> entry) {
        return entry != null && clock.getAsLong() - entry.nanos() < EXPIRY_NANOS;
    }

    /** Runs a request unless lookups are suspended. */
    private synchronized void attempt(Consumer<Schema> request) {
        long start = startRequest();
        if (suspended) {
            return;
        }
        Schema schema = null;
        try {
            schema = quick ? tidb.schema(QUICK_TIMEOUT) : tidb.schema();
            if (quick && usedNanos > QUICK_TOTAL_NANOS) {
                listed = Catalog.listed(schema, QUICK_TIMEOUT);
                suspend(Catalog.partialNote("TiDB is slow; --names waits for all"));
            } else {
                request.accept(schema);
            }
        } catch (CtlException e) {
            Cancellation.check();
            tidb.forget();
            if (schema != null) {
                listed = Catalog.listed(schema, quick ? QUICK_TIMEOUT : tidb.timeLimit());
            }
            if (!listed.isEmpty()) {
                suspend(Catalog.partialNote(e.getMessage()));
                return;
            }
            boolean none = e.exit() == ExitCode.NOT_FOUND;
            String brief =
                    none
                            ? "no TiDB is registered in PD; see --tidb"
                            : "TiDB cannot be read; 'pdctl table' shows why";
            suspend(
                    quick && !tidb.connection().isOffline()
                            ? "no table names: " + brief
                            : tidb.noteFor(e));
        } finally {
            usedNanos += clock.getAsLong() - start;
        }
    }

    private void suspend(String why) {
        suspended = true;
        if (!noted) {
            noted = true;
            notes.accept(why);
        }
    }
}
