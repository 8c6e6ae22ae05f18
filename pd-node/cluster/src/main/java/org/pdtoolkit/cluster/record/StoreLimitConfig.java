package org.pdtoolkit.cluster.record;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * Resolves the store limit of each store: its entry in {@code schedule.store-limit}, or else its
 * default limit.
 *
 * <p>PD stores an entry for every store, so it rewrites the whole configuration whenever a store
 * joins or leaves, and MVCC keeps every version. pd-node stores an entry only if it differs from
 * the store's default limit. That default is {@code default-store-limit} (30 for TiFlash), with an
 * unlimited remove-peer rate while the store is Offline. A Tombstone store has no default limit.
 *
 * <p>Changing {@code default-store-limit}, or a store's engine or state, changes the store's
 * default limit. Such code must call {@link #with} to preserve the limits that are not meant to
 * change.
 *
 * <p>Immutable and thread-safe.
 */
public final class StoreLimitConfig {
    /** PD's value for an unlimited rate. */
    public static final double UNLIMITED = 100_000_000;

    private static final StoreLimit TIFLASH = new StoreLimit(30, 30);

    private final ConfigDocument config;
    private final StoreLimit defaultLimit;

    public StoreLimitConfig(ConfigDocument config) {

        this.config = config;
        this.defaultLimit =
                new StoreLimit(
                        config.get(ScheduleRows.DEFAULT_ADD_PEER_LIMIT),
                        config.get(ScheduleRows.DEFAULT_REMOVE_PEER_LIMIT));
    }

    public StoreLimit defaultLimit() {
        return defaultLimit;
    }

    /**
     * Returns the store's limit, or null for a Tombstone store that has no entry in {@code
     * store-limit}.
     */
    public StoreLimit of(StoreInfo store) {
        StoreLimit entry = config.storeLimit(store.id());
        return entry == null ? implied(store) : entry;
    }

    /** Returns the limit of a store that registers for the first time, whatever its state. */
    public StoreLimit initial(StoreInfo store) {
        return Objects.requireNonNullElse(config.storeLimit(store.id()), engineDefault(store));
    }

    /** Returns the default limit of a store that is Up. */
    public StoreLimit engineDefault(StoreInfo store) {
        return store.kind().holdsTiflashReplicas() ? TIFLASH : defaultLimit;
    }

    private StoreLimit implied(StoreInfo store) {
        return switch (store.state()) {
            case PREPARING, SERVING -> engineDefault(store);
            case REMOVING -> new StoreLimit(engineDefault(store).addPeer(), UNLIMITED);
            case REMOVED -> null;
        };
    }

    /**
     * Sets the limits of the given stores, omitting each {@code store-limit} entry that equals the
     * store's default limit.
     *
     * @return the updated configuration, or the same instance if no entry changes
     */
    public ConfigDocument with(
            Collection<StoreInfo> stores, Function<StoreInfo, StoreLimit> limit) {
        Map<Long, StoreLimit> entries = new HashMap<>();
        for (StoreInfo store : stores) {
            StoreLimit wanted = limit.apply(store);
            entries.put(store.id(), Objects.equals(wanted, implied(store)) ? null : wanted);
        }
        return config.withStoreLimits(entries);
    }

    /**
     * Returns the configuration as the API shows it, with an entry for each store that has a limit.
     */
    public ConfigDocument expanded(Collection<StoreInfo> stores) {
        Map<Long, StoreLimit> entries = new HashMap<>();
        stores.forEach(store -> entries.put(store.id(), of(store)));
        return config.withStoreLimits(entries);
    }

    /** Applies the store's limit to scheduling. */
    public void apply(StoreInfo store, StoreLimits limits) {
        StoreLimit limit = Objects.requireNonNullElse(of(store), defaultLimit);
        limits.rate(store.id(), StoreLimits.Change.ADD_PEER, limit.addPeer());
        limits.rate(store.id(), StoreLimits.Change.REMOVE_PEER, limit.removePeer());
    }
}
