package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.forecast.AffectedRegions.Action;
import org.pdtoolkit.schedule.forecast.ClusterStatus.StoreStatus;
import org.pdtoolkit.schedule.forecast.Obstacles.Finding;
import org.pdtoolkit.schedule.forecast.Outcome.Cause;
import org.pdtoolkit.schedule.forecast.Outcome.Obstacle;
import org.pdtoolkit.schedule.forecast.Outcome.Verdict;
import org.pdtoolkit.schedule.forecast.RepairRun.Tracked;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreKind;

/**
 * Predicts whether the checkers can complete a {@link ClusterChange}, and at what cost. Pass every
 * region to {@link #add}, then call {@link #finish} once.
 *
 * <p>Every region is matched against its rules, but the checkers run on a bounded number of them,
 * so memory and the time of {@link #finish} do not depend on the size of the cluster. A forecast
 * from a sample can find an obstacle, but does not promise that the change finishes.
 *
 * <p>Balancing is modelled only where it makes room on a full store. Merges, writes and failures
 * during the change are not.
 *
 * <p>Not thread-safe. Uses no state of the running cluster, so it can run on any thread.
 */
public final class Forecast {
    /** Bounds the work of the checkers, which visit every store for every region. */
    private static final int REGIONS_TIMES_STORES_MAX = 4_000_000;

    private static final int REGIONS_MAX = 50_000;

    /** How often blocked regions are retried after other regions have moved. */
    private static final int ROUNDS_MAX = 8;

    private final ClusterChange change;
    private final ClusterStatus status;
    private final ModelCluster model;
    private final Cluster cluster;
    private final Obstacles obstacles;
    private final Timeline timeline;
    private final RepairRun run;
    private final Map<Action, RegionTally> actions = new EnumMap<>(Action.class);

    /** The regions that fit their rules differently because of the change. */
    private final RegionSample affected;

    /** The regions that the checkers work on anyway. They compete for limits and disk space. */
    private final RegionSample backlog;

    /** The other regions, which balancing can move off a full store. */
    private final RegionSample healthy;

    private final List<String> unread = new ArrayList<>();
    private long unreported;

    /** The properties by which regions are sampled separately. */
    private record Stratum(List<Object> rules, RegionNeeds needs, int unreachablePeers) {}

    public Forecast(ClusterChange change, ClusterStatus status) {
        this(
                change,
                status,
                Math.min(
                        REGIONS_MAX,
                        REGIONS_TIMES_STORES_MAX / Math.max(1, status.stores().size())));
    }

    Forecast(ClusterChange change, ClusterStatus status, int regionsMax) {
        this.change = change;
        this.status = status;
        model = new ModelCluster(change.after, status);
        cluster = model.cluster;
        obstacles = new Obstacles(change, model);
        timeline = new Timeline(change.after);
        run = new RepairRun(model, timeline, change);
        affected = new RegionSample(regionsMax);
        backlog = new RegionSample(regionsMax / 4);
        healthy = new RegionSample(regionsMax / 4);
    }

    /** Records an input that the caller could not read, so that the verdict promises nothing. */
    public void unchecked(String what) {
        unread.add(what);
    }

    /** Adds all regions of a region cache, and returns the result. */
    public Outcome of(RegionReader regions) {
        regions.each(region -> add(region, regions.reported(region)));
        return finish(regions.holes().size());
    }

    /**
     * Adds a region.
     *
     * @param reported whether the PD leader has received a heartbeat of the region
     */
    public void add(Region region, boolean reported) {
        unreported += reported ? 0 : 1;
        RegionFit fit = Replicas.fit(cluster, region);
        if (!fit.rules().isEmpty() || !cluster.rules().splits(region.span())) {
            classify(region, fit, false);
            return;
        }
        boolean caused = !change.before.rules().splits(region.span());
        if (caused) {
            tally(Action.SPLIT).add(region);
        }
        List<Bytes> ends = new ArrayList<>(cluster.rules().splitKeys(region.span()));
        ends.add(region.endKey());
        // PD does not know how the data is distributed within a region.
        RegionFlow flow = RegionFlow.ofSize(Math.max(1, region.sizeMib() / ends.size()), 0);
        Bytes start = region.startKey();
        for (Bytes end : ends) {
            Region part = region.toBuilder().span(new KeySpan(start, end)).flow(flow).build();
            classify(part, Replicas.fit(cluster, part), true);
            start = end;
        }
    }

    private void classify(Region region, RegionFit fit, boolean split) {
        RegionNeeds needs = RegionNeeds.of(cluster, region, fit);
        boolean changed = false;
        if (change.mayAffect(region)) {
            RegionFit oldFit = Replicas.fit(change.before, region);
            RegionNeeds old = RegionNeeds.of(change.before, region, oldFit);
            changed = !old.equals(needs) || !ClusterChange.sameRules(oldFit, fit);
            if (old.repair() && !needs.repair() && !split) {
                tally(Action.STAY).add(region);
            }
        }
        int unreachable = 0;
        for (Peer peer : region.peers()) {
            unreachable += model.live(peer.storeId()) && region.down(peer.id()) == null ? 0 : 1;
        }
        if (!needs.repair() && !needs.sharesLocation() && unreachable == 0) {
            healthy.add("", region);
            return;
        }
        List<Object> rules = new ArrayList<>();
        for (RegionFit.RuleFit served : fit.rules()) {
            rules.add(served.rule().constraints());
            rules.add(served.rule().isolationLevel());
        }
        (changed ? affected : backlog).add(new Stratum(rules, needs, unreachable), region);
    }

    private RegionTally tally(Action action) {
        return actions.computeIfAbsent(action, key -> new RegionTally());
    }

    /**
     * Runs the checkers and returns the result.
     *
     * @param holes the number of key ranges that no region covers
     */
    public Outcome finish(int holes) {
        List<Tracked> regions = new ArrayList<>();
        affected.regions().forEach(region -> regions.add(new Tracked(region, true)));
        backlog.regions().forEach(region -> regions.add(new Tracked(region, false)));
        regions.sort(Comparator.comparingLong(tracked -> RegionSample.hash(tracked.original)));
        List<Tracked> all = new ArrayList<>(regions);
        healthy.regions().forEach(region -> all.add(new Tracked(region, false)));
        List<Tracked> blocked = new ArrayList<>();
        for (Tracked tracked : regions) {
            run.repair(tracked);
            if (tracked.caused && obstacles.find(tracked).isEmpty()) {
                countMoves(tracked);
            } else if (tracked.caused) {
                blocked.add(tracked);
            }
        }
        retry(blocked, all);
        for (Tracked tracked : blocked) {
            obstacles.add(tracked, obstacles.find(tracked));
            countMoves(tracked);
        }
        return outcome(regions, limitations(holes));
    }

    /** Retries blocked regions while other operators, balancing or time change their prospects. */
    private void retry(List<Tracked> blocked, List<Tracked> all) {
        boolean progress = !blocked.isEmpty();
        for (int round = 0; round < ROUNDS_MAX && progress; round++) {
            progress = round == 0 && awaitDeadlines(blocked);
            run.restartBalancing();
            for (Tracked tracked : blocked) {
                while (unblock(tracked, all)) {
                    progress = true;
                }
            }
        }
    }

    /** Returns whether the region got an operator, if necessary after balancing has made room. */
    private boolean unblock(Tracked tracked, List<Tracked> all) {
        List<Finding> findings = obstacles.find(tracked);
        boolean balancing =
                status.balancing()
                        && change.after.settings().count(Setting.REGION_SCHEDULE_LIMIT) > 0;
        for (Finding finding : findings) {
            if (finding.cause() == Cause.NO_OPERATOR) {
                // A suitable store exists, possibly only since the region was last checked.
                return run.repair(tracked);
            }
            if (finding.cause() == Cause.LOW_SPACE
                    && balancing
                    && finding.stores().stream().anyMatch(id -> run.makeRoom(id, all))) {
                return run.repair(tracked);
            }
        }
        return false;
    }

    /**
     * The checkers wait for a store that is silent or in maintenance, as a target or with a peer
     * that a change depends on. Lets those waits end in turn, and returns whether that lets a
     * blocked region continue.
     */
    private boolean awaitDeadlines(List<Tracked> blocked) {
        boolean progress = false;
        for (ModelCluster.Deadline deadline : model.deadlines()) {
            deadline.pass().run();
            List<Tracked> left =
                    blocked.stream().filter(one -> !obstacles.find(one).isEmpty()).toList();
            if (left.stream().anyMatch(run::canContinue)) {
                timeline.waitUntil(deadline.millis() / 1_000.0, deadline.cause());
                left.forEach(run::repair);
                progress = true;
            }
        }
        return progress;
    }

    private void countMoves(Tracked tracked) {
        Region old = tracked.original;
        Region now = tracked.region;
        int added = count(now, peer -> old.peerOn(peer.storeId()) == null);
        int removed = count(old, peer -> now.peerOn(peer.storeId()) == null);
        int moved = Math.min(added, removed);
        count(Action.MOVE_PEER, tracked, moved);
        count(Action.ADD_PEER, tracked, added - moved);
        count(Action.REMOVE_PEER, tracked, removed - moved);
        int roles = count(now, peer -> hasOtherRole(old.peerOn(peer.storeId()), peer));
        count(Action.CHANGE_ROLE, tracked, roles);
        if (added + removed + roles == 0
                && old.leader() != null
                && now.leader() != null
                && model.live(old.leader().storeId())
                && old.leader().storeId() != now.leader().storeId()) {
            count(Action.TRANSFER_LEADER, tracked, 1);
        }
    }

    private static boolean hasOtherRole(Peer old, Peer now) {
        return old != null
                && (old.isLearner() != now.isLearner() || old.witness() != now.witness());
    }

    private static int count(Region region, Predicate<Peer> which) {
        return (int) region.peers().stream().filter(which).count();
    }

    private void count(Action action, Tracked tracked, int peers) {
        if (peers > 0) {
            tally(action).add(tracked.original, peers, tracked.weight);
        }
    }

    private Outcome outcome(List<Tracked> regions, List<String> unchecked) {
        List<Obstacle> found = new ArrayList<>(obstacles.list());
        if (timeline.seconds() > 0 || !found.isEmpty() || actions.containsKey(Action.SPLIT)) {
            found.addAll(0, obstacles.halts(status));
        }
        List<String> warnings = new ArrayList<>();
        found.forEach(obstacle -> warnings.add(obstacle.message()));
        warnings.addAll(change.labelWarnings());
        warnings.addAll(change.siteWarnings());
        warnings.addAll(Risks.of(change, model, run, regions, found));
        Verdict verdict = unchecked.isEmpty() ? Verdict.FINISHES : Verdict.UNKNOWN;
        List<AffectedRegions> scheduled = new ArrayList<>();
        actions.forEach((action, tally) -> scheduled.add(tally.as(action)));
        return new Outcome(
                scheduled,
                warnings,
                unchecked,
                new Outcome.Plan(
                        found.isEmpty() ? verdict : Verdict.BLOCKED,
                        found,
                        Math.round(run.caused.peers + run.balanced.peers),
                        Math.round(run.caused.mib + run.balanced.mib),
                        timeline.seconds(),
                        timeline.lowerBound(),
                        timeline.limitedBy(),
                        model.usage()));
    }

    private List<String> limitations(int holes) {
        List<String> unchecked = new ArrayList<>(incompleteCache(unreported, holes));
        unchecked.addAll(unread);
        List<Long> unheard = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            StoreStatus now = status.store(store.id());
            if (store.up()
                    && !now.silent()
                    && (now.assessment().is(State.UNHEARD) || now.stats().capacityBytes() == 0)
                    && store.info().kind() != StoreKind.TIFLASH_COMPUTE) {
                unheard.add(store.id());
            }
        }
        if (!unheard.isEmpty()) {
            unchecked.add(
                    "the state and free space of "
                            + Phrases.stores(unheard)
                            + ", because no store heartbeat has reached this PD leader");
        }
        if (affected.kept() < affected.seen()) {
            unchecked.add(
                    "%s of the %s affected regions; the figures are estimated from the other %s"
                            .formatted(
                                    Long.toString(affected.seen() - affected.kept()),
                                    Long.toString(affected.seen()),
                                    Integer.toString(affected.kept())));
        }
        return unchecked;
    }

    /** Describes the parts of the key space that an incomplete region cache hides. */
    static List<String> incompleteCache(long unreported, int holes) {
        List<String> unchecked = new ArrayList<>();
        if (unreported > 0) {
            unchecked.add(
                    "the current peers and size of "
                            + Phrases.count(unreported, "region")
                            + " without a heartbeat to this PD leader; try again in a minute");
        }
        if (holes > 0) {
            unchecked.add(
                    Phrases.count(holes, "key range")
                            + " without a region in PD's cache; see 'pdctl region range-holes'");
        }
        return unchecked;
    }
}
