package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.record.StoreVersion;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.store.RefusedStores.Refusal;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreKind;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.GoText;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/**
 * Handles PutStore: validates the store, merges it with its stored record, and updates the cluster
 * version.
 *
 * <p>Source: {@code PutStore} in PD's {@code server/grpc_service.go} and {@code putStoreImpl} in
 * {@code server/cluster/cluster.go}; the checks come in the same order.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreRegistration {

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    public StoreRegistration(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    /**
     * Registers a new store or updates a known one. Fails with an {@link ApiException} if the store
     * may not join.
     *
     * @param store the store in the request, or null if the request has none
     */
    public CompletableFuture<Void> register(Store store) {
        return cluster.change(state -> {
            try {
                return decide(store);
            } catch (ApiException refused) {
                if (store != null) {
                    state.refusedStores().onRefused(describe(store, refused));
                }
                throw refused;
            }
        });
    }

    private Refusal describe(Store store, ApiException refused) {
        boolean address =
                refused.row() == ClusterErrors.STORE_ADDRESS_TAKEN
                        || refused.row() == ClusterErrors.STORE_PEER_ADDRESS_TAKEN;
        return address
                ? StoreRefusals.ofAddress(
                        store, stores.get(store.getId()), addressHolder(store).orElseThrow())
                : StoreRefusals.of(store, refused);
    }

    /** Records the call of a store that names the cluster id {@code requested}, not {@code own}. */
    public void onOtherCluster(long storeId, String address, long own, long requested) {
        // The query fails only if this member is not the leader.
        CompletableFuture<Void> unused =
                cluster.query(state -> {
                    state.refusedStores()
                            .onRefused(StoreRefusals.ofCluster(storeId, address, own, requested));
                    return null;
                });
    }

    private Change<Void> decide(Store store) {
        if (store != null
                && (stores.removed(store.getId())
                        || RecoveredRecords.wasGivenUp(cluster.records(), store.getId()))) {
            throw new ApiException(ClusterErrors.STORE_REMOVED);
        }
        ConfigDocument config = ConfigDocument.of(cluster.records());
        Settings settings = config.settings();
        if (store != null) {
            checkEngine(store, config, settings);
        }
        if (store == null || store.getId() == 0) {
            throw new ApiException(
                    ClusterErrors.STORE_INVALID, store == null ? "<nil>" : GoText.of(store));
        }
        checkVersion(store, config.clusterVersion());
        checkAddresses(store);
        Store known = stores.get(store.getId());
        Store kept = known == null ? store : merged(known, store);
        checkLabels(kept, settings);
        ConfigDocument changed = withLimit(withVersion(config, stores, kept), known, kept);
        Change.Writes writes = new Change.Writes();
        if (changed != config) {
            writes.put(KeyPath.CONFIG, changed.encode());
        }
        String path = KeyPath.storePath(kept.getId());
        boolean first = cluster.records().get(path) == null;
        return writes.put(path, Bytes.wrap(kept.toByteArray()))
                .then(state -> {
                    state.refusedStores().onRegistered(kept.getId());
                    if (first) {
                        state.cluster().stores().get(kept.getId()).markNew();
                    }
                    return null;
                });
    }

    private static void checkEngine(Store store, ConfigDocument config, Settings settings) {
        String engine = label(store, StoreKind.ENGINE_LABEL);
        StoreKind kind = StoreKind.of(name -> label(store, name));
        boolean known = engine.isEmpty() || engine.equals(kind.engine());
        if (!known && config.clusterHas(PdRelease.Trait.CHECKS_ENGINE)) {
            throw new ApiException(
                    ClusterErrors.STORE_ENGINE,
                    '"' + engine.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
        }
        if (kind.holdsTiflashReplicas() && !settings.enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            throw new ApiException(ClusterErrors.STORE_NEEDS_RULES);
        }
    }

    private static void checkVersion(Store store, StoreVersion ofCluster) {
        StoreVersion version;
        try {
            version = StoreVersion.parse(store.getVersion());
        } catch (IllegalArgumentException e) {
            throw new ApiException(
                    ClusterErrors.STORE_VERSION_INVALID, GoText.of(store), e.getMessage());
        }
        if (!ofCluster.admits(version)) {
            throw new ApiException(ClusterErrors.STORE_VERSION_TOO_OLD, ofCluster, version);
        }
    }

    /**
     * Checks that no live store uses the store's address or peer address. TiFlash serves Raft on
     * its peer address, so both must be unique.
     */
    private void checkAddresses(Store store) {
        Store other = addressHolder(store).orElse(null);
        if (other != null) {
            ErrorRow row =
                    has(other, store.getAddress())
                            ? ClusterErrors.STORE_ADDRESS_TAKEN
                            : ClusterErrors.STORE_PEER_ADDRESS_TAKEN;
            throw new ApiException(row, GoText.of(store), GoText.of(other));
        }
    }

    private Optional<Store> addressHolder(Store store) {
        return stores.all().stream()
                .filter(other -> other.getId() != store.getId())
                .filter(other -> !StoreDirectory.removed(other) && !other.getPhysicallyDestroyed())
                .filter(other ->
                        has(other, store.getAddress())
                                || (!store.getPeerAddress().isEmpty()
                                        && has(other, store.getPeerAddress())))
                .findFirst();
    }

    private static boolean has(Store store, String address) {
        return address.equals(store.getAddress())
                || (!store.getPeerAddress().isEmpty() && address.equals(store.getPeerAddress()));
    }

    /**
     * Updates a stored record with the fields that the store reports. The state, and labels that
     * the store does not report, are kept.
     */
    private static Store merged(Store known, Store reported) {
        Store.Builder merged =
                known.toBuilder()
                        .setAddress(reported.getAddress())
                        .setStatusAddress(reported.getStatusAddress())
                        .setPeerAddress(reported.getPeerAddress())
                        .setVersion(reported.getVersion())
                        .setGitHash(reported.getGitHash())
                        .setStartTimestamp(reported.getStartTimestamp())
                        .setDeployPath(reported.getDeployPath())
                        .clearLabels()
                        .addAllLabels(
                                mergedLabels(known.getLabelsList(), reported.getLabelsList()));
        if (!reported.getUnknownFields().asMap().isEmpty()) {
            merged.setUnknownFields(reported.getUnknownFields());
        }
        return merged.build();
    }

    /**
     * Merges labels. Keys are compared case-insensitively, an added value replaces the known one,
     * and an empty value deletes the label.
     */
    public static List<StoreLabel> mergedLabels(List<StoreLabel> known, List<StoreLabel> added) {
        List<StoreLabel> merged = new ArrayList<>(known);
        for (StoreLabel label : added) {
            int at = 0;
            while (at < merged.size() && !sameKey(merged.get(at), label)) {
                at++;
            }
            if (at < merged.size()) {
                merged.set(at, merged.get(at).toBuilder().setValue(label.getValue()).build());
            } else {
                merged.add(label);
            }
        }
        merged.removeIf(label -> label.getValue().isEmpty());
        return merged;
    }

    private static boolean sameKey(StoreLabel one, StoreLabel other) {
        return one.getKey()
                .toLowerCase(Locale.ROOT)
                .equals(other.getKey().toLowerCase(Locale.ROOT));
    }

    /**
     * Checks the labels against {@code location-labels} if {@code strictly-match-label} is on.
     *
     * @throws ApiException if a location label is missing, or another label is present
     */
    public static void checkLabels(Store store, Settings settings) {
        if (!settings.enabled(Setting.STRICTLY_MATCH_LABEL)) {
            return;
        }
        List<String> wanted = settings.strings(Setting.LOCATION_LABELS);
        for (String key : wanted) {
            if (label(store, key).isEmpty()) {
                throw new ApiException(ClusterErrors.STORE_LABEL_MISSING, key);
            }
        }
        for (StoreLabel label : store.getLabelsList()) {
            if (!StoreKind.LABELS.contains(label.getKey()) && !wanted.contains(label.getKey())) {
                throw new ApiException(ClusterErrors.STORE_LABEL_UNKNOWN, label.getKey());
            }
        }
    }

    private static String label(Store store, String key) {
        for (StoreLabel label : store.getLabelsList()) {
            if (label.getKey().equals(key)) {
                return label.getValue();
            }
        }
        return "";
    }

    /**
     * Sets the cluster version to the lowest version of any store.
     *
     * @param changed a store's new metadata, which is used instead of its persisted metadata
     */
    static ConfigDocument withVersion(ConfigDocument config, StoreDirectory stores, Store changed) {
        StoreVersion oldest =
                StoreDirectory.removed(changed) ? null : StoreVersion.parse(changed.getVersion());
        for (Store store : stores.all()) {
            if (store.getId() != changed.getId() && !StoreDirectory.removed(store)) {
                StoreVersion version = StoreVersion.parse(store.getVersion());
                oldest = oldest == null || version.compareTo(oldest) < 0 ? version : oldest;
            }
        }
        return oldest == null || oldest.equals(config.clusterVersion())
                ? config
                : config.withClusterVersion(oldest);
    }

    /**
     * Gives a new store its initial limit, and keeps the limit of a known store.
     *
     * @param known the store before this registration; null if it is new
     */
    private static ConfigDocument withLimit(ConfigDocument config, Store known, Store store) {
        StoreLimitConfig limits = new StoreLimitConfig(config);
        StoreInfo info = StoreRecords.info(store);
        StoreLimit wanted =
                known == null ? limits.initial(info) : limits.of(StoreRecords.info(known));
        return Objects.equals(wanted, limits.of(info))
                ? config
                : limits.with(List.of(info), same -> wanted);
    }
}
