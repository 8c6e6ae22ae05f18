package org.pdtoolkit.ctl.tidb;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Looks up tables and regions by id when they are first shown. A lookup never fails: after an
 * error, or once a quick cache has used its time, it returns what is cached. Entries, errors and
 * the time used expire, because {@code top} and {@code events --follow} run for hours.
 *
 * <p>Thread-safe.
 */
final class NameCache {
    /** How long a command waits for TiDB unless the user has asked for names. */
    static final Duration QUICK_TIMEOUT = Duration.ofSeconds(1);

    private static final long QUICK_TOTAL_NANOS = TimeUnit.SECONDS.toNanos(5);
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
    private long periodStart;
    private long usedNanos;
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
        return lookup(
                tables,
                id,
                schema -> {
                    TableInfo table = schema.byId(id);
                    if (table != null) {
                        table.ids()
                                .forEach(
                                        each ->
                                                tables.put(
                                                        each,
                                                        new Entry<>(table, clock.getAsLong())));
                    }
                    return table;
                });
    }

    /** Returns the keys of a region, or {@code null}. Without a TiDB, PD is not asked. */
    KeySpan region(long id) {
        return lookup(
                regions,
                id,
                schema -> {
                    Region region =
                            Cancellation.orElse(
                                    () ->
                                            RegionScan.byId(
                                                    new PdClient(tidb.connection()),
                                                    Long.toUnsignedString(id)),
                                    null);
                    return region == null ? null : region.span();
                });
    }

    private <T> T lookup(Map<Long, Entry<T>> cache, long id, Function<Schema, T> request) {
        if (!isFresh(cache.get(id))) {
            loader.execute(
                    () -> {
                        if (cache.size() > ENTRIES_MAX) {
                            cache.clear();
                        }
                        if (!isFresh(cache.get(id))) {
                            attempt(
                                    schema ->
                                            cache.put(
                                                    id,
                                                    new Entry<>(
                                                            request.apply(schema),
                                                            clock.getAsLong())));
                        }
                    });
        }
        Entry<T> entry = cache.get(id);
        return entry == null ? null : entry.value();
    }

    private boolean isFresh(Entry<?> entry) {
        return entry != null && clock.getAsLong() - entry.nanos() < EXPIRY_NANOS;
    }

    /** Runs a request unless lookups are suspended, and returns whether it has succeeded. */
    synchronized boolean attempt(Consumer<Schema> request) {
        long start = clock.getAsLong();
        if (start - periodStart > EXPIRY_NANOS) {
            periodStart = start;
            usedNanos = 0;
            suspended = false;
        }
        if (quick && usedNanos > QUICK_TOTAL_NANOS) {
            suspend(
                    "some tables are shown by id, because their lookup is slow;"
                            + " --names waits for all");
        }
        if (suspended) {
            return false;
        }
        try {
            request.accept(quick ? tidb.schema(QUICK_TIMEOUT) : tidb.schema());
            return true;
        } catch (CtlException e) {
            Cancellation.check();
            tidb.forget();
            boolean none = e.exit() == ExitCode.NOT_FOUND;
            String brief =
                    none
                            ? "no TiDB is registered in PD; see --tidb"
                            : "TiDB cannot be read; 'pdctl table' shows why";
            suspend(
                    quick && !tidb.connection().isOffline()
                            ? "no table names: " + brief
                            : tidb.noteFor(e));
            return false;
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
