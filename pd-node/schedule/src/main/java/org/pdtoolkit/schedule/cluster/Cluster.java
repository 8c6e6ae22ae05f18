package org.pdtoolkit.schedule.cluster;

import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.rule.RegionLabels;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * The cluster as PD knows it. Checkers and schedulers read it; only heartbeats and operators of the
 * cluster change it.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class Cluster {
    private final RegionIndex regions;
    private final StoreTable stores = new StoreTable();
    private final HotPeers hot;
    private final StoreLimits limits = new StoreLimits(this::settings, this::now);
    private final AffinityGroups affinity = new AffinityGroups(this);
    private final Failures failures = new Failures();
    private final PeerIds ids;
    private final RandomGenerator chance;
    private Settings settings = Settings.STANDARD;
    private RuleSet rules = RuleSet.standard(settings);
    private RegionLabels labels = RegionLabels.NONE;
    private RegionSizes regionSizes = RegionSizes.STANDARD;
    private List<KeySpan> reserved = List.of();
    private boolean recovering;
    private long unixAhead;
    private long now;

    /**
     * @param chance seeded, so that a run can be repeated
     */
    public Cluster(PeerIds ids, RandomGenerator chance) {
        this(new RegionIndex(), ids, chance);
    }

    /**
     * @param regions known from before: of another leader, or from disk
     */
    public Cluster(RegionIndex regions, PeerIds ids, RandomGenerator chance) {
        this.regions = Objects.requireNonNull(regions, "regions");
        this.ids = Objects.requireNonNull(ids, "ids");
        this.chance = Objects.requireNonNull(chance, "chance");
        hot = new HotPeers(regions, stores, this::settings, this::now);
        regions.enableBuckets(false);
    }

    public RegionIndex regions() {
        return regions;
    }

    public StoreTable stores() {
        return stores;
    }

    /** How much each store may be asked to do. */
    public StoreLimits limits() {
        return limits;
    }

    /** Where the load is. */
    public HotPeers hot() {
        return hot;
    }

    public Settings settings() {
        return settings;
    }

    /** The standard placement rule goes with the replication settings. */
    public void settings(Settings changed) {
        rules = rules.following(settings, changed);
        settings = changed;
    }

    public RuleSet rules() {
        return rules;
    }

    public void rules(RuleSet changed) {
        rules = changed;
    }

    /** Labels of key ranges. */
    public RegionLabels labels() {
        return labels;
    }

    public void labels(RegionLabels changed) {
        labels = changed;
    }

    /** Regions that lie together. */
    public AffinityGroups affinity() {
        return affinity;
    }

    /** These ranges are being evened out by themselves: the usual balance leaves them out. */
    public void reserve(List<KeySpan> spans) {
        reserved = List.copyOf(spans);
    }

    /** What is left of {@code spans} for the usual balance. */
    public List<KeySpan> unreserved(List<KeySpan> spans) {
        List<KeySpan> left = spans;
        for (KeySpan taken : reserved) {
            left = left.stream().flatMap(span -> span.minus(taken).stream()).toList();
        }
        return left;
    }

    /** When stores split regions by themselves. */
    public RegionSizes regionSizes() {
        return regionSizes;
    }

    /** Applies the configuration that was read from the stores. */
    public void storeConfig(StoreConfig config) {
        regionSizes = config.sizes();
        regions.enableBuckets(config.buckets());
    }

    /** Whether nothing may be scheduled: people said so, or lost regions are being recovered. */
    public boolean halted() {
        return recovering || settings.on(Setting.HALT_SCHEDULING);
    }

    /** Whether regions are being recovered that have lost most of their voters. */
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

    public RandomGenerator chance() {
        return chance;
    }

    /** Monotonic milliseconds, as the last input said. */
    public long now() {
        return now;
    }

    /** Milliseconds since 1970, for what has to outlive this leadership. */
    public long unix() {
        return now + unixAhead;
    }

    /** Says which unix time it is now. */
    public void unix(long millis) {
        unixAhead = millis - now;
    }

    /** Time never goes back. */
    public void now(long millis) {
        now = Math.max(now, millis);
    }
}
