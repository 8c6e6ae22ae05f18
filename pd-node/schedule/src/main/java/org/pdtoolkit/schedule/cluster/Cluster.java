package org.pdtoolkit.schedule.cluster;

import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.rule.Spans;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * PD's view of the cluster. Checkers and schedulers read it; only heartbeats and administrators
 * change it.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Cluster {
    private final RegionIndex regions;
    private final StoreTable stores = new StoreTable();
    private final HotPeers hot;
    private final StoreLimits limits = new StoreLimits(this::settings, this::now);
    private final AffinityGroups affinity = new AffinityGroups(this);
    private final Failures failures = new Failures();
    private final PeerIds ids;
    private final RandomGenerator random;
    private Settings settings = Settings.DEFAULTS;
    private RuleSet rules = RuleSet.defaults(settings);

    /** The replacement of {@link #rules} while placement rules are disabled, or null. */
    private RuleSet withoutRules;

    private RegionLabels labels = RegionLabels.NONE;
    private RegionSizes regionSizes = RegionSizes.DEFAULT;
    private List<KeySpan> reserved = List.of();
    private SiteReplication replication = SiteReplication.MAJORITY;
    private long keepSurplusBelow;
    private LongUnaryOperator unregisteredSilence = storeId -> Long.MAX_VALUE;
    private boolean recovering;
    private boolean provisional;

    /** Provisional ids count down from 2^64, far above the highest id that a store may report. */
    private long lastProvisionalId;

    private long unixAhead;
    private long now;

    /**
     * Creates a cluster without regions.
     *
     * @param chance a seeded generator, so that runs are reproducible
     */
    public Cluster(PeerIds ids, RandomGenerator chance) {
        this(new RegionIndex(), ids, chance);
    }

    /**
     * Creates a cluster with an existing region cache.
     *
     * @param regions regions synced from a previous leader or loaded from disk
     */
    public Cluster(RegionIndex regions, PeerIds ids, RandomGenerator chance) {
        this.regions = Objects.requireNonNull(regions, "regions");
        this.ids = Objects.requireNonNull(ids, "ids");
        this.random = Objects.requireNonNull(chance, "chance");
        hot = new HotPeers(regions, stores, this::settings, this::now);
        regions.enableBuckets(false);
    }

    public RegionIndex regions() {
        return regions;
    }

    public StoreTable stores() {
        return stores;
    }

    /** Returns what is known of a store now. */
    public StoreAssessment assess(Store store) {
        return store.assess(settings, now, unixMillis(), regions.onStore(store.id()).count());
    }

    /** Like {@link #assess(Store)}; a store without a record is unregistered. */
    public StoreAssessment assess(long storeId) {
        Store store = stores.get(storeId);
        return store == null
                ? StoreAssessment.unregistered(
                        storeId, settings, unregisteredSilence.applyAsLong(storeId))
                : assess(store);
    }

    /** Sets the source of the time for which a store without a record has been silent. */
    public void unregisteredSilence(LongUnaryOperator millisOfStore) {
        unregisteredSilence = millisOfStore;
    }

    /** Sets the unsigned peer id below which {@link Replicas#keptAfterRecovery} applies. */
    public void keepSurplusBelow(long peerId) {
        keepSurplusBelow = peerId;
    }

    /** Returns 0 unless surplus peers are being kept. */
    public long keepSurplusBelow() {
        return keepSurplusBelow;
    }

    /** Returns the rate limits of the stores. */
    public StoreLimits limits() {
        return limits;
    }

    /** Returns the hot peer statistics. */
    public HotPeers hot() {
        return hot;
    }

    public Settings settings() {
        return settings;
    }

    /**
     * Replaces the settings, and updates the default placement rule to match the replication
     * settings.
     */
    public void settings(Settings changed) {
        rules = rules.withReplicationSettings(settings, changed);
        settings = changed;
        withoutRules =
                changed.enabled(Setting.ENABLE_PLACEMENT_RULES) ? null : RuleSet.disabled(changed);
    }

    public boolean rulesEnabled() {
        return withoutRules == null;
    }

    /** Returns the rules that scheduling follows: the stored ones, or one default rule. */
    public RuleSet effectiveRules() {
        return withoutRules == null ? rules : withoutRules;
    }

    public RuleSet rules() {
        return rules;
    }

    public void rules(RuleSet changed) {
        rules = changed;
    }

    /** Returns the replication mode and its state. */
    public SiteReplication replication() {
        return replication;
    }

    public void replication(SiteReplication changed) {
        replication = changed;
    }

    /** Returns a store's site under dr-auto-sync, or an empty string. */
    public String site(long storeId) {
        Store store = stores.get(storeId);
        return store == null ? "" : replication.site(store.info());
    }

    /** Returns the region labels. */
    public RegionLabels labels() {
        return labels;
    }

    public void labels(RegionLabels changed) {
        labels = changed;
    }

    /** Returns the affinity groups. */
    public AffinityGroups affinity() {
        return affinity;
    }

    /** Excludes key ranges from normal balancing, because they are balanced separately. */
    public void reserve(List<KeySpan> spans) {
        reserved = Spans.union(spans);
    }

    /**
     * Returns the parts of {@code spans} that {@link #reserve} has not excluded from normal
     * balancing.
     */
    public List<KeySpan> unreserved(List<KeySpan> spans) {
        return reserved.isEmpty()
                ? spans
                : spans.stream().flatMap(span -> Spans.minus(span, reserved).stream()).toList();
    }

    /** Returns the thresholds at which stores split regions automatically. */
    public RegionSizes regionSizes() {
        return regionSizes;
    }

    /** Applies the configuration that was read from the stores. */
    public void storeConfig(StoreConfig config) {
        regionSizes = config.sizes();
        regions.enableBuckets(config.buckets());
    }

    /** Returns whether scheduling is halted, by {@code halt-scheduling} or by unsafe recovery. */
    public boolean halted() {
        return recovering || settings.enabled(Setting.HALT_SCHEDULING);
    }

    /** Returns whether unsafe recovery is running. */
    public boolean recovering() {
        return recovering;
    }

    public void recovering(boolean running) {
        recovering = running;
    }

    public Failures failures() {
        return failures;
    }

    public PeerIds ids() {
        return ids;
    }

    /**
     * Runs a search for operators without allocating ids. New peers get provisional ids, which the
     * operator controller replaces when it accepts an operator.
     */
    public <T> T withProvisionalIds(Supplier<T> search) {
        boolean before = provisional;
        provisional = true;
        try {
            return search.get();
        } finally {
            provisional = before;
        }
    }

    /** Returns an id for a new peer of an operator, or {@link PeerIds#NONE}. */
    public long nextPeerId() {
        return provisional ? --lastProvisionalId : ids.next();
    }

    /** Returns whether the id was handed out within {@link #withProvisionalIds}. */
    public boolean isProvisional(long peerId) {
        return peerId < 0 && peerId >= lastProvisionalId;
    }

    public RandomGenerator random() {
        return random;
    }

    /** Returns the current time in monotonic milliseconds, as last set by {@link #now(long)}. */
    public long now() {
        return now;
    }

    /**
     * Returns the current Unix time in milliseconds, for timestamps that must remain valid after a
     * PD leader change.
     */
    public long unixMillis() {
        return now + unixAhead;
    }

    /** Sets the current Unix time in milliseconds. */
    public void unixMillis(long millis) {
        unixAhead = millis - now;
    }

    /** Advances the monotonic clock. Earlier times are ignored. */
    public void now(long millis) {
        now = Math.max(now, millis);
    }
}
