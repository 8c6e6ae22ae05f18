package org.pdtoolkit.pdapi.storeconfig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.store.StoreConfigUpdater;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Reads the configuration of one TiKV store once a minute and persists it when it has changed.
 *
 * <p>The same store is used for as long as it responds, so that the values do not flip between
 * stores that are configured differently.
 *
 * <p>{@link #tick} must always be called from the same thread. HTTP requests run on the
 * "store-config" thread.
 */
public final class StoreConfigSync implements AutoCloseable {
    static final long INTERVAL_MILLIS = 60_000;

    /**
     * The delay after a failed request before the next store is tried. Failures are expected at
     * startup, because a store registers before its status port opens.
     */
    static final long RETRY_MILLIS = 5_000;

    /** Size limit for a store's configuration response. TiKV's response is about 30 KiB. */
    static final int RESPONSE_BYTES_MAX = 1 << 20;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Logger LOG = LogManager.getLogger(StoreConfigSync.class);

    private final StoreConfigUpdater updater;
    private final StoreStatusClient client;
    private final BackgroundPool requests = new BackgroundPool("store-config", 1, 1);

    // The sync in progress, or the last one. Only one sync runs at a time, so the mutable fields of
    // this class need no lock.
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private long nextStoreId;

    private boolean failing;

    public StoreConfigSync(PdScheduling cluster, StoreStatusClient client) {
        this.updater = new StoreConfigUpdater(cluster);
        this.client = client;
    }

    /** Starts a sync if one is due. Call it about once a second while this member leads. */
    public CompletableFuture<Void> tick() {
        if (running.isDone()) {
            running =
                    updater.nextSource(nextStoreId, failing ? RETRY_MILLIS : INTERVAL_MILLIS)
                            .thenCompose(this::sync);
        }
        return running;
    }

    private CompletableFuture<Void> sync(Optional<StoreInfo> due) {
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        StoreInfo store = due.get();
        return requests.submit(() -> fetch(store))
                .thenCompose(response -> updater.save(store, response))
                .whenComplete((saved, failure) -> finished(store, failure));
    }

    private Bytes fetch(StoreInfo store) {
        String target = StatusAddress.of(store.statusAddress(), store.address()) + "/config";
        try {
            return Bytes.wrap(client.get(target, TIMEOUT, RESPONSE_BYTES_MAX));
        } catch (IOException e) {
            throw new UncheckedIOException("GET " + target + ": " + e.getMessage(), e);
        }
    }

    private void finished(StoreInfo store, Throwable failure) {
        if (failure != null) {
            LOG.log(
                    failing ? Level.DEBUG : Level.WARN,
                    "cannot read the TiKV configuration from store={}: {}; keeping the"
                            + " current region size settings and trying another store every {} s."
                            + " Check the store's status address, or set --sync-store-config=false",
                    Long.toUnsignedString(store.id()),
                    KvException.unwrapped(failure).getMessage(),
                    RETRY_MILLIS / 1_000);
        }
        failing = failure != null;
        nextStoreId = failing ? store.id() + 1 : store.id();
    }

    @Override
    public void close() {
        requests.close();
    }
}
