package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.cluster.operator.Finding.Cause;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.checker.MissingPeer;
import org.pdtoolkit.schedule.checker.RepairHold;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Finds what keeps the checkers from repairing regions. The checkers stop at the first obstacle;
 * this class reports all obstacles, so that they can be resolved together.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class RepairDiagnosis {
    static final String SOURCE = "repair";

    private final Scheduling state;
    private final Cluster cluster;
    private final ReasonText texts;

    RepairDiagnosis(Scheduling state) {
        this.state = state;
        cluster = state.cluster();
        texts = new ReasonText(state);
    }

    /** Returns the conditions that stop all checkers and schedulers. */
    List<Finding> halts() {
        List<Finding> found = new ArrayList<>();
        if (cluster.halted()) {
            found.add(
                    Finding.of("settings", Cause.HALTED, texts.of(Reason.SCHEDULING_HALTED, "", 0))
                            .withStep(
                                    cluster.recovering()
                                            ? "pdctl unsafe remove-failed-stores show"
                                            : "pdctl config set halt-scheduling false",
                                    !cluster.recovering()));
        }
        cluster.failures().invalidRecords().stream()
                .filter(Failures.InvalidRecord::blocksScheduling)
                .findFirst()
                .map(record -> "scheduling is stopped by invalid record " + record.path())
                .map(text -> Finding.of("settings", Cause.HALTED, text))
                .ifPresent(halt -> found.add(halt.blocks("correct it as 'pdctl doctor' says")));
        if (!state.patrol().prepared()) {
            String text = texts.of(Reason.NOT_PREPARED, "", 0);
            found.add(
                    Finding.of("patrol", Cause.NOT_PREPARED, text)
                            .withStep(
                                    "wait; reported regions are repaired already, and other"
                                            + " scheduling starts within 5 minutes",
                                    false));
        }
        return found;
    }

    /** Returns the settings and pauses that stop only the repair of regions. */
    List<Finding> disabledRepair() {
        List<Finding> found = new ArrayList<>();
        found.addAll(zeroLimit(SOURCE, Setting.REPLICA_SCHEDULE_LIMIT, true));
        Checker checker = Checker.repairer(cluster);
        if (state.patrol().check().isPaused(checker)) {
            String name = checker.text();
            found.add(
                    Finding.of(SOURCE, Cause.CHECKER_PAUSED, "the " + name + " checker is paused")
                            .blocks("pdctl maintenance resume-checker " + name));
        }
        return found;
    }

    /** Returns the limits that stop the schedulers, including the eviction of leaders. */
    List<Finding> disabledSchedulers() {
        List<Finding> found = new ArrayList<>();
        found.addAll(zeroLimit("settings", Setting.LEADER_SCHEDULE_LIMIT, false));
        found.addAll(zeroLimit("settings", Setting.REGION_SCHEDULE_LIMIT, false));
        return found;
    }

    List<Finding> zeroLimit(String source, Setting limit, boolean blocking) {
        if (cluster.settings().count(limit) != 0) {
            return List.of();
        }
        String name = limit.path().substring(limit.path().indexOf('.') + 1);
        String expiry = texts.expiry(limit);
        String step =
                expiry.isEmpty()
                        ? "pdctl config set " + name + " " + limit.defaultValue()
                        : "pdctl config delete temporary " + name;
        return List.of(
                Finding.of(source, Cause.SCHEDULE_LIMIT, name + " is 0" + expiry)
                        .withStep(step, blocking));
    }

    /** Returns a finding if the replica checker is set to leave peers on Offline stores. */
    List<Finding> disabledDrain() {
        if (cluster.rulesEnabled()
                || cluster.settings().enabled(Setting.ENABLE_REPLACE_OFFLINE_REPLICA)) {
            return List.of();
        }
        return List.of(
                Finding.of(SOURCE, Cause.REPAIR_DISABLED, "enable-replace-offline-replica is false")
                        .blocks("pdctl config set enable-replace-offline-replica true"));
    }

    /**
     * Returns the stores of the region's unreachable voters if the other voters are no quorum, and
     * otherwise an empty set. Uses store heartbeats, because a region without a quorum has no
     * leader that could report its down peers.
     */
    Set<Long> lostVoters(Region region) {
        Set<Long> lost = new TreeSet<>(Long::compareUnsigned);
        for (Peer peer : region.peers()) {
            if (cluster.assess(peer.storeId()).stopped() && !peer.isLearner()) {
                lost.add(peer.storeId());
            }
        }
        List<Peer> peers = region.peers();
        return RegionHealth.lacksQuorum(peers, i -> lost.contains(peers.get(i).storeId()))
                ? lost
                : Set.of();
    }

    /** Returns the finding for regions whose quorum is lost with the given stores. */
    static Finding noQuorum(Set<Long> lost) {
        String stores = ReasonText.stores(lost);
        return Finding.of(
                        "quorum",
                        Cause.NO_QUORUM,
                        "no quorum, because no heartbeat arrives from %s; writes fail and peers"
                                        .formatted(stores)
                                + " cannot be moved")
                .blocks("start " + stores + "; if the data is lost for good, run 'pdctl recover'");
    }

    /**
     * Returns a finding for each peer on a silent or unregistered store that is not due for
     * replacement yet.
     */
    List<Finding> silentPeers(Region region) {
        List<Finding> found = new ArrayList<>();
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            if (Replicas.awaitsRegistration(cluster, region, peer)) {
                String name = ReasonText.stores(List.of(peer.storeId()));
                String text =
                        "%s is unregistered; its peer stays unless the store is silent for %s"
                                .formatted(name, texts.setting(Setting.MAX_STORE_DOWN_TIME));
                found.add(
                        Finding.of(SOURCE, Cause.STORE_UNREGISTERED, text)
                                .onStore(peer.storeId())
                                .blocks("restart " + name + ", so that it registers"));
            } else if (store != null
                    && store.up()
                    && cluster.assess(store).is(State.SILENT)
                    && !RepairHold.holds(cluster, region, peer)
                    && !Replicas.lost(cluster, region, peer)
                    && !StoreFilter.down(cluster, store)) {
                String name = ReasonText.stores(List.of(store.id()));
                String text =
                        "%s sends no heartbeats; its peer is replaced after %s"
                                .formatted(name, texts.setting(Setting.MAX_STORE_DOWN_TIME));
                found.add(
                        Finding.of(SOURCE, Cause.STORE_SILENT, text)
                                .onStore(store.id())
                                .withStep("start " + name, false));
            }
        }
        return found;
    }

    /** Returns a finding for each surplus peer that stays because PD may have lost its rule. */
    List<Finding> keptPeers(Region region) {
        String text =
                "the surplus peer on this store is kept during the GC hold,"
                        + " because the restore or forced start may have lost its rule";
        return Replicas.fit(cluster, region).orphans().stream()
                .filter(peer -> Replicas.keptAfterRecovery(cluster, region, peer))
                .map(peer ->
                        Finding.of(SOURCE, Cause.REPAIR_DISABLED, text)
                                .onStore(peer.storeId())
                                .blocks(
                                        "set lost rules again; 'pdctl gc-state hold'"
                                                + " shows the hold's end"))
                .toList();
    }

    /**
     * Returns a finding for each peer that is down although its store runs. The checkers leave such
     * a peer alone: a broken link between two stores would otherwise move all regions that they
     * share.
     */
    List<Finding> downOnRunningStores(Region region) {
        List<Finding> found = new ArrayList<>();
        for (Region.DownPeer down : region.downPeers()) {
            Store store = cluster.stores().get(down.peer().storeId());
            if (store == null
                    || !store.up()
                    || store.inMaintenance()
                    || !cluster.assess(store).connected()) {
                continue;
            }
            String name = ReasonText.stores(List.of(store.id()));
            String text =
                    ("the peer on %s is down although the store runs; PD replaces only"
                                            + " the peers of a")
                                    .formatted(name)
                            + " silent store";
            found.add(
                    Finding.of(SOURCE, Cause.PEER_DOWN, text)
                            .onStore(store.id())
                            .withStep(
                                    ("check the log of %s and its connection to the"
                                                    + " leader's store; if the peer stays down, %s")
                                            .formatted(name, replacement(region, down.peer())),
                                    Replicas.downTooLong(cluster, down)));
        }
        return found;
    }

    private String replacement(Region region, Peer peer) {
        String where =
                Long.toUnsignedString(region.id()) + " " + Long.toUnsignedString(peer.storeId());
        return MissingPeer.replacing(cluster, region, peer)
                .map(MissingPeer::target)
                .map(target ->
                        "move it: pdctl operator add transfer-peer "
                                + where
                                + " "
                                + Long.toUnsignedString(target.id()))
                .orElse(
                        "remove it, so that PD adds a new one: pdctl operator add remove-peer "
                                + where);
    }

    /** Returns a finding if the rules want the leader on stores that take no leaders now. */
    List<Finding> strandedLeader(Region region) {
        LayoutJudge judge = Replicas.judge(cluster, region);
        if (!region.hasLeader() || !judge.placesLeader()) {
            return List.of();
        }
        List<Long> voters =
                region.peers().stream().filter(Peer::canLead).map(Peer::storeId).toList();
        List<Long> wanted = judge.bestLeaders(region.peers(), voters);
        if (wanted.isEmpty()
                || wanted.contains(region.leaderStoreId())
                || !Collections.disjoint(wanted, Replicas.leaderCandidates(cluster, region))) {
            return List.of();
        }
        String text =
                "the placement rules want the leader on %s, which cannot take it now"
                        .formatted(ReasonText.stores(wanted));
        Finding finding = Finding.of(SOURCE, Cause.LEADER_MISPLACED, text).onStore(wanted.get(0));
        return List.of(
                wanted.stream().anyMatch(id -> cluster.assess(id).is(State.MAINTENANCE))
                        ? finding.withStep("wait for the end of the store's maintenance", false)
                        : finding.blocks(
                                "end the store's eviction or fault: pdctl explain store "
                                        + Long.toUnsignedString(wanted.get(0))));
    }

    /**
     * Returns why no store takes the peers that the region needs.
     *
     * @param next the operators that the checkers would create. If there are any, only a store
     *     limit can be in the way
     */
    List<Finding> missingTargets(Region region, List<Operator> next) {
        if (!next.isEmpty() && !state.operators().exceedsLimits(next)) {
            return List.of();
        }
        Map<String, Finding> found = new LinkedHashMap<>();
        for (MissingPeer peer : MissingPeer.of(cluster, region)) {
            new TargetDiagnosis(state, region, peer)
                    .findings()
                    .forEach(finding -> found.put(finding.reason(), finding));
        }
        return found.values().stream()
                .filter(finding -> next.isEmpty() || finding.cause() == Cause.STORE_LIMIT)
                .toList();
    }
}
