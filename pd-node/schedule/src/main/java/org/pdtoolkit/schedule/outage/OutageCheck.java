package org.pdtoolkit.schedule.outage;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreKind;

/**
 * Checks that every region stays available if a set of stores stops.
 *
 * <p>Anything that cannot be verified is a problem. That includes a region without a heartbeat that
 * has no known peer on these stores, because its cached peers may be out of date.
 */
public final class OutageCheck extends RegionSink {
    /** The number of regions that a verdict names for each cause. */
    public static final int EXAMPLES_MAX = 100;

    private static final class Tally {
        private long count;
        private final SortedSet<Long> stores = new TreeSet<>(Long::compareUnsigned);

        /** The examples with the lowest start keys. */
        private final TreeMap<Bytes, OutageVerdict.Example> examples = new TreeMap<>();

        void add(Bytes start, Supplier<OutageVerdict.Example> example) {
            count++;
            if (examples.size() < EXAMPLES_MAX || start.compareTo(examples.lastKey()) < 0) {
                examples.put(start, example.get());
            }
            if (examples.size() > EXAMPLES_MAX) {
                examples.pollLastEntry();
            }
        }
    }

    private final ClusterFacts facts;
    private final Set<Long> stopping;
    private final long heardWithinMillis;
    private final Map<Cause, Tally> tallies = new EnumMap<>(Cause.class);
    private final Set<Long> unconfirmed = new HashSet<>();
    private final Set<Long> unregistered = new HashSet<>();
    private final Optional<SiteReaction> reaction;

    /** The stores that do not stop, and on which every healthy voter counts, by id. */
    private final Map<Long, StoreHealth> reliable = new HashMap<>();

    private long affected;
    private boolean needsAsync;
    private BiConsumer<Cause, Region> listener = (cause, region) -> {};

    /**
     * Starts a check.
     *
     * @param heardWithinMillis stores that have been silent for longer are listed in {@link
     *     OutageVerdict#unconfirmed}
     */
    public OutageCheck(ClusterFacts facts, Collection<Long> stopping, long heardWithinMillis) {
        this.facts = facts;
        this.stopping = new HashSet<>(stopping);
        this.heardWithinMillis = heardWithinMillis;
        for (long store : stopping) {
            if (!facts.hasStore(store)) {
                tally(Cause.NO_SUCH_STORE).stores.add(store);
            }
        }
        for (StoreHealth store : facts.stores()) {
            if (facts.alwaysVotes(store) && !this.stopping.contains(store.id())) {
                reliable.put(store.id(), store);
            }
        }
        reaction = SiteReaction.of(facts, this.stopping);
        needsAsync = reaction.filter(found -> found.cause() == Cause.DR_WOULD_SWITCH).isPresent();
        if (facts.replication().enabled() && !stopping.isEmpty()) {
            // The state machine also counts the stores that have no peers.
            SiteReaction.storesOf(facts, facts.replication().zones().dr()).stream()
                    .filter(store -> store.assessment().voteObstacle() == null)
                    .filter(store -> store.silentMillis() > heardWithinMillis)
                    .map(StoreHealth::id)
                    .filter(id -> !this.stopping.contains(id))
                    .forEach(unconfirmed::add);
        }
    }

    /** Sets the listener for every region with a problem. The verdict has only examples. */
    public void onProblem(BiConsumer<Cause, Region> action) {
        listener = action;
    }

    /** Returns the verdict. Call this after the last region. */
    public OutageVerdict verdict() {
        long regions = finish();
        if (tallies.containsKey(Cause.DR_LAST_VOTER)) {
            // Both have the same remedy, so one problem is enough.
            tallies.remove(Cause.DR_WOULD_SWITCH);
        }
        List<OutageVerdict.Problem> problems = new ArrayList<>();
        tallies.forEach((cause, tally) ->
                problems.add(
                        new OutageVerdict.Problem(
                                cause.word(),
                                cause.message(tally.count, OutageVerdict.storeNames(tally.stores)),
                                tally.count,
                                List.copyOf(tally.stores),
                                List.copyOf(tally.examples.values()))));
        return new OutageVerdict(
                sorted(stopping),
                regions,
                affected,
                problems,
                sorted(unconfirmed),
                facts.replication().enabled() ? facts.replication().status().state().text() : "",
                needsAsync,
                warnings());
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (facts.replication().degraded()) {
            warnings.add(facts.replication().summary());
        }
        for (long id : sorted(unregistered)) {
            warnings.add(
                    "store "
                            + Long.toUnsignedString(id)
                            + " is unregistered, and counts as down although it may be running;"
                            + " restart it, so that it registers");
        }
        boolean loses = false;
        boolean keeps = false;
        for (StoreHealth store : facts.stores()) {
            if (store.info().kind() == StoreKind.TIFLASH_COMPUTE) {
                boolean stops = stopping.contains(store.id());
                loses |= stops && !store.assessment().absent();
                // A compute node's disk is only a cache.
                keeps |=
                        !stops
                                && store.assessment()
                                                .without(StoreAssessment.State.FULL)
                                                .voteObstacle()
                                        == null;
            }
        }
        if (loses && !keeps) {
            warnings.add(
                    "no TiFlash compute node would remain, so queries that need TiFlash "
                            + "would fail");
        }
        return warnings;
    }

    private static List<Long> sorted(Set<Long> ids) {
        return ids.stream().sorted(Long::compareUnsigned).toList();
    }

    @Override
    void onHole(KeySpan hole) {
        HexFormat hex = HexFormat.of().withUpperCase();
        String from = hex.formatHex(hole.start().toArray());
        String until = hex.formatHex(hole.end().toArray());
        String keys = "keys \"" + from + "\" to \"" + until + "\"";
        tally(Cause.KEY_RANGE_HOLE).add(hole.start(), () -> new OutageVerdict.Example(0, keys));
    }

    @Override
    void onRegion(Region region, boolean reported) {
        if (reported && addIfUnaffected(region)) {
            return;
        }
        List<Configuration> all = facts.configurations(region);
        Configuration current = all.get(0);
        boolean hasPeer = false;
        boolean hasVoter = false;
        for (Configuration peers : all) {
            for (int i = 0; i < peers.size(); i++) {
                if (stops(peers, i)) {
                    hasPeer = true;
                    hasVoter |= peers.votes(i);
                }
            }
        }
        affected += hasPeer ? 1 : 0;
        if (current.size() > 0 && current.unavailable()) {
            record(Cause.NO_QUORUM, region, current, Availability.DOWN);
        } else if (!reported || current.size() == 0) {
            record(Cause.NOT_REPORTED, region, current, null);
        } else if (facts.hasUnknownOperator(region)) {
            record(Cause.UNKNOWN_OPERATOR, region, current, null);
        } else {
            if (hasVoter) {
                checkVoters(region, all);
            } else if (!current.survivesIfHealthy(i -> !current.state(i).storeUp())) {
                // The stop does not affect this quorum, so lagging peers do not matter. The region
                // may have lost it already, through stores that are not known to be down yet.
                recordUnavailableVoter(region, current, Availability.LATE);
            } else {
                relyOn(current, current::votes);
                checkSites(region, List.of(current), false);
            }
            if (hasPeer) {
                checkTiflash(region, all);
            }
        }
    }

    /**
     * Accepts a region whose peers are all healthy voters on reliable stores, as nearly all are.
     * This makes the scan several times faster.
     */
    private boolean addIfUnaffected(Region region) {
        if (region.peerCount() == 0
                || !region.healthy()
                || facts.hasOperator(region)
                || facts.replication().enabled()) {
            return false;
        }
        for (int i = 0; i < region.peerCount(); i++) {
            StoreHealth store = reliable.get(region.storeId(i));
            if (store == null
                    || region.role(i) != PeerRole.VOTER
                    || region.isWitness(i)
                    || (store.silentMillis() > heardWithinMillis
                            && !unconfirmed.contains(store.id()))) {
                return false;
            }
        }
        return true;
    }

    private void checkVoters(Region region, List<Configuration> all) {
        Configuration current = all.get(0);
        IntPredicate stopped = i -> stops(current, i);
        if (!current.survivesIfHealthy(stopped)) {
            Cause cause = region.inJointState() ? Cause.JOINT_STATE : Cause.MAJORITY;
            boolean quorum = Quorum.holds(current.peers(), stopped.negate());
            record(quorum ? Cause.WITNESS : cause, region, current, null);
            return;
        }
        if (!current.survives(stopped)) {
            recordUnavailableVoter(region, current, Availability.DOWN);
            return;
        }
        for (Configuration peers : all) {
            if (!peers.survives(i -> stops(peers, i))) {
                record(Cause.OPERATOR, region, peers, null);
                return;
            }
            relyOn(peers, peers::votes);
        }
        checkSites(region, all, true);
    }

    /**
     * Checks a region that keeps its majority against the commit rule of dr-auto-sync.
     *
     * @param losesVote whether the stop takes a voter; lagging peers matter only then
     */
    private void checkSites(Region region, List<Configuration> all, boolean losesVote) {
        SiteReplication mode = facts.replication();
        if (!mode.enabled()) {
            return;
        }
        for (Configuration peers : all) {
            IntFunction<String> sites = i -> mode.site(peers.store(i).info());
            IntPredicate up =
                    i ->
                            !stops(peers, i)
                                    && (losesVote
                                            ? peers.state(i) == Availability.UP
                                            : peers.state(i).storeUp());
            if (SiteReplication.commits(peers.peers(), sites, up)) {
                continue;
            }
            boolean last = takesLastVoter(peers, sites);
            needsAsync |= last;
            if (mode.is(DrState.ASYNC)
                    && peers.voters()
                            .filter(up)
                            .noneMatch(i -> mode.unaware().contains(peers.store(i).id()))) {
                continue;
            }
            if (mode.is(DrState.ASYNC) || mode.is(DrState.ASYNC_WAIT)) {
                record(Cause.DR_SWITCHING, region, peers, null);
            } else if (last) {
                record(Cause.DR_LAST_VOTER, region, peers, null);
            } else {
                record(Cause.DR_WAITING, region, peers, null);
                peers.voters()
                        .filter(i -> !up.test(i) && !stops(peers, i))
                        .forEach(i -> tally(Cause.DR_WAITING).stores.add(peers.store(i).id()));
            }
            return;
        }
        if (reaction.isPresent() && mode.needsBothSites()) {
            record(reaction.get().cause(), region, all.get(0), null);
            tally(reaction.get().cause()).stores.addAll(reaction.get().stores());
        }
    }

    /**
     * Returns whether commits would wait for the stopped voters even after others have caught up.
     */
    private boolean takesLastVoter(Configuration peers, IntFunction<String> sites) {
        IntPredicate stopped = i -> stops(peers, i);
        IntPredicate expected = i -> peers.state(i).expected();
        return SiteReplication.commits(peers.peers(), sites, expected.or(stopped))
                && !SiteReplication.commits(peers.peers(), sites, expected.and(stopped.negate()));
    }

    /**
     * Records the region under the most serious state among the voters that do not stop.
     *
     * @param limit more serious states are ignored
     */
    private void recordUnavailableVoter(Region region, Configuration peers, Availability limit) {
        Availability worst = Availability.UP;
        for (int i = 0; i < peers.size(); i++) {
            Availability state = peers.state(i);
            if (peers.votes(i)
                    && !stops(peers, i)
                    && state.compareTo(worst) < 0
                    && state.compareTo(limit) >= 0) {
                worst = state;
            }
        }
        record(worst.cause(), region, peers, worst);
    }

    private void checkTiflash(Region region, List<Configuration> all) {
        for (Configuration peers : all) {
            IntPredicate tiflash = i -> !peers.votes(i) && peers.store(i).info().tiflash();
            boolean loses = false;
            boolean keeps = false;
            for (int i = 0; i < peers.size(); i++) {
                if (tiflash.test(i)) {
                    loses |= stops(peers, i) && peers.state(i) != Availability.DOWN;
                    keeps |= !stops(peers, i) && peers.state(i) == Availability.UP;
                }
            }
            if (loses && !keeps) {
                record(Cause.LAST_TIFLASH_REPLICA, region, peers, null);
                return;
            }
            if (loses) {
                relyOn(peers, tiflash);
            }
        }
    }

    private void relyOn(Configuration peers, IntPredicate which) {
        for (int i = 0; i < peers.size(); i++) {
            if (which.test(i)
                    && peers.state(i) == Availability.UP
                    && peers.store(i).silentMillis() > heardWithinMillis
                    && !stops(peers, i)) {
                unconfirmed.add(peers.store(i).id());
            }
        }
    }

    private boolean stops(Configuration peers, int index) {
        return stopping.contains(peers.store(index).id());
    }

    /**
     * Counts a region under a cause.
     *
     * @param blamed the state of the voters whose stores the problem names; null for none
     */
    private void record(Cause cause, Region region, Configuration peers, Availability blamed) {
        listener.accept(cause, region);
        Tally tally = tally(cause);
        for (int i = 0; i < peers.size(); i++) {
            if (peers.votes(i)
                    && (cause == Cause.NO_QUORUM
                            ? peers.state(i).compareTo(Availability.STALLED) <= 0
                            : peers.state(i) == blamed && !stops(peers, i))) {
                tally.stores.add(peers.store(i).id());
                if (peers.store(i).assessment().is(StoreAssessment.State.UNREGISTERED)) {
                    unregistered.add(peers.store(i).id());
                }
            }
        }
        tally.add(region.startKey(), () -> new OutageVerdict.Example(region.id(), describe(peers)));
    }

    /** Lists the peers by store, such as {@code 1 up, 3 to stop, 5 silent, 7 up (learner)}. */
    private String describe(Configuration peers) {
        StringJoiner text = new StringJoiner(", ");
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.peers().get(i);
            String role =
                    switch (peer.role()) {
                        case VOTER -> "";
                        case LEARNER -> peers.store(i).info().tiflash() ? "TiFlash" : "learner";
                        case INCOMING_VOTER -> "incoming";
                        case DEMOTING_VOTER -> "demoting";
                    };
            String kind = (role + (peer.witness() ? " witness" : "")).strip();
            boolean stops = stops(peers, i) && peers.state(i) != Availability.DOWN;
            text.add(
                    Long.toUnsignedString(peer.storeId())
                            + (stops ? " to stop" : " " + peers.text(i))
                            + (kind.isEmpty() ? "" : " (" + kind + ")"));
        }
        return text.toString();
    }

    private Tally tally(Cause cause) {
        return tallies.computeIfAbsent(cause, unused -> new Tally());
    }
}
