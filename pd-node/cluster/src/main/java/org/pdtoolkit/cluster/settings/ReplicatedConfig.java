package org.pdtoolkit.cluster.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.rule.RuleRecords;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.units.LastResult;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Reads and changes the replicated settings. Every member can read them, and they can be changed
 * before the cluster is bootstrapped.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@link ApiException}, {@link
 * InvalidSettingException}, {@link RuleRefused} or {@link PlacementException}.
 */
public final class ReplicatedConfig {
    private static final int ATTEMPTS = 5;

    private final LastResult<Records, ConfigDocument> shown =
            new LastResult<>(
                    records -> expanded(ConfigDocument.of(records), records.under(KeyPath.STORES)));

    private final PdScheduling cluster;
    private final PdKv kv;
    private final TemporarySettings temporary;
    private final LongSupplier unixMillis;

    public ReplicatedConfig(
            PdScheduling cluster, PdKv kv, TemporarySettings temporary, LongSupplier unixMillis) {
        this.cluster = cluster;
        this.kv = kv;
        this.temporary = temporary;
        this.unixMillis = unixMillis;
    }

    /** Returns the current settings as the API shows them, with a limit for each store. */
    public CompletableFuture<ConfigDocument> read() {
        Records records = cluster.records();
        if (!records.paths().isEmpty()) {
            return CompletableFuture.completedFuture(shown.of(records));
        }
        Bytes prefix = kv.key(KeyPath.STORES);
        return kv.read(Op.Range.of(kv.key(KeyPath.CONFIG)))
                .thenCombine(
                        kv.read(Op.Range.of(KeyRange.prefix(prefix))),
                        (config, found) -> {
                            Map<String, Bytes> stores = new HashMap<>();
                            for (KeyValue pair : found.pairs()) {
                                stores.put(
                                        KeyPath.STORES
                                                + pair.key().toUtf8().substring(prefix.size()),
                                        pair.value());
                            }
                            return expanded(document(config.first()), stores);
                        });
    }

    private static ConfigDocument expanded(ConfigDocument config, Map<String, Bytes> stores) {
        return new StoreLimitConfig(config).expanded(StoreRecords.infos(stores));
    }

    private static ConfigDocument document(KeyValue pair) {
        return ConfigDocument.of(pair == null ? null : pair.value());
    }

    /**
     * Atomically applies the values of a request to one config section. Unknown names are ignored.
     *
     * @param values the request's JSON object
     * @throws ApiException if one of the settings currently has a temporary (TTL) value
     */
    public CompletableFuture<Void> merge(String section, Map<?, ?> values) {
        for (Object name : values.keySet()) {
            if (section.equals("schedule") && isTemporary("schedule." + name)) {
                throw new ApiException(ConfigErrors.TEMPORARY_LIVES, "schedule." + name);
            }
        }
        return change(document -> ConfigEdit.merge(document, section, values));
    }

    /** Adds a label to a label property such as {@code reject-leader}, or removes it. */
    public CompletableFuture<Void> setLabelProperty(
            String type, String key, String value, boolean add) {
        return change(document -> ConfigEdit.labelProperty(document, type, key, value, add));
    }

    /**
     * Edits the settings atomically, and validates the result as PD does.
     *
     * @param edit computes the new settings; if it throws, the returned future fails
     */
    CompletableFuture<Void> change(UnaryOperator<ConfigDocument> edit) {
        return change(edit, ATTEMPTS);
    }

    private CompletableFuture<Void> change(UnaryOperator<ConfigDocument> edit, int attempts) {
        return cluster.change(state -> decide(edit, state))
                .handle((done, failure) -> {
                    if (failure == null) {
                        return CompletableFuture.completedFuture(done);
                    }
                    Throwable cause = KvException.unwrapped(failure);
                    return cause instanceof PlacementException refused
                                    && refused.error() == PlacementError.NOT_BOOTSTRAPPED
                            ? changeBeforeBootstrap(edit, attempts, refused)
                            : CompletableFuture.<Void>failedFuture(cause);
                })
                .thenCompose(result -> result);
    }

    private Change<Void> decide(UnaryOperator<ConfigDocument> edit, Scheduling state) {
        ConfigDocument before = ConfigDocument.of(cluster.records());
        ConfigDocument after = edit.apply(before);
        if (after == before) {
            return Change.none(null);
        }
        ConfigChecks.checkRequest(before, after);
        Change.Writes writes =
                new Change.Writes().put(KeyPath.CONFIG, keepLimits(before, after, state).encode());
        Settings old = before.settings();
        Settings next = after.settings();
        if (old.enabled(Setting.ENABLE_PLACEMENT_RULES)
                && !next.enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            refuseForTiflash(state);
        } else if (next.enabled(Setting.ENABLE_PLACEMENT_RULES)) {
            changeRule(old, next, state.cluster().rules(), writes);
        }
        return writes.returning(null);
    }

    /**
     * Preserves the store limits of existing stores when the default limit changes, because a new
     * default applies only to stores that join later.
     */
    private static ConfigDocument keepLimits(
            ConfigDocument before, ConfigDocument after, Scheduling state) {
        StoreLimitConfig old = new StoreLimitConfig(before);
        StoreLimitConfig next = new StoreLimitConfig(after);
        if (old.defaultLimit().equals(next.defaultLimit())) {
            return after;
        }
        List<StoreInfo> implied =
                state.cluster().stores().all().stream()
                        .map(Store::info)
                        .filter(store -> after.storeLimit(store.id()) == null)
                        .toList();
        return next.with(implied, old::of);
    }

    private static void refuseForTiflash(Scheduling state) {
        for (Store store : state.cluster().stores().all()) {
            if (!store.removed() && store.info().tiflash()) {
                throw new ApiException(ConfigErrors.RULES_FOR_TIFLASH);
            }
        }
    }

    /**
     * Updates the default placement rule to match new replication settings. Rejects the change if
     * the rule was edited and no longer matches the old settings.
     */
    private void changeRule(Settings old, Settings next, RuleSet rules, Change.Writes writes) {
        Rule before = RuleSet.defaultRule(old);
        Rule after = RuleSet.defaultRule(next);
        if (after.equals(before)) {
            return;
        }
        Rule rule = rules.get(before.groupId(), before.id());
        if (rule == null || !rule.span().equals(KeySpan.ALL)) {
            throw new ApiException(ConfigErrors.RULES_DECIDE);
        }
        if (!RuleRequests.hasReplicasOf(rule, before)) {
            throw new ApiException(ConfigErrors.RULE_DIFFERS);
        }
        RuleSet changed =
                rules.change()
                        .set(
                                rule.withReplicas(
                                        after.count(),
                                        after.locationLabels(),
                                        after.isolationLevel()))
                        .build(unixMillis.getAsLong() / 1_000);
        RuleRecords.write(changed, cluster.records(), writes);
    }

    /**
     * Changes the configuration before the cluster is bootstrapped. Writes directly to the KV
     * store, because scheduling is not running yet.
     *
     * @param reason the error to fail with if the edit changes the replication settings or all
     *     retries are used up
     */
    private CompletableFuture<Void> changeBeforeBootstrap(
            UnaryOperator<ConfigDocument> edit, int attempts, PlacementException reason) {
        Bytes key = kv.key(KeyPath.CONFIG);
        return kv.read(Op.Range.of(key))
                .thenCompose(found -> {
                    ConfigDocument before = document(found.first());
                    ConfigDocument after = edit.apply(before);
                    if (after == before) {
                        return CompletableFuture.completedFuture(true);
                    }
                    ConfigChecks.checkRequest(before, after);
                    if (attempts == 0
                            || !Objects.equals(
                                    before.section("replication"), after.section("replication"))) {
                        throw reason;
                    }
                    long seen = found.first() == null ? 0 : found.first().modRevision();
                    return kv.write(
                                    Op.Txn.when(
                                            List.of(
                                                    Compare.modRevision(key, seen),
                                                    Compare.absent(kv.key(KeyPath.CLUSTER))),
                                            List.of(Op.Put.of(key, after.encode()))))
                            .thenApply(result -> result.succeeded());
                })
                .thenCompose(stored ->
                        stored
                                ? CompletableFuture.completedFuture(null)
                                : change(edit, attempts - 1));
    }

    /**
     * Sets temporary values for scheduling settings.
     *
     * @param values the new values, keyed by dotted setting name
     * @param seconds the TTL; 0 deletes the temporary values
     */
    public CompletableFuture<Void> setTemporary(Map<?, ?> values, long seconds) {
        return cluster.change(state -> temporary.set(cluster.records(), values, seconds));
    }

    /** Returns the temporary values that are in effect, sorted by dotted setting name. */
    public CompletableFuture<Map<String, TemporarySettings.Entry>> readTemporary() {
        Records records = cluster.records();
        if (!records.paths().isEmpty()) {
            return CompletableFuture.completedFuture(
                    temporary.inEffect(records.get(KeyPath.CONFIG_TTL)));
        }
        return kv.read(Op.Range.of(kv.key(KeyPath.CONFIG_TTL)))
                .thenApply(found ->
                        temporary.inEffect(found.first() == null ? null : found.first().value()));
    }

    /** Returns whether the setting has a temporary value, which blocks a permanent change. */
    boolean isTemporary(String path) {
        return temporary.isActive(cluster.records(), path);
    }
}
