package org.pdtoolkit.cluster.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.Finding.Cause;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionQuery;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.schedule.store.StoreStats;

/** Checks each explanation against what the real checkers do with the same cluster. */
class ExplanationsTest {
    private static final long GIB = 1L << 30;
    private static final long MINUTE = 60_000;
    private static final StoreStats ROOMY = StoreStats.ofSpace(100 * GIB, 90 * GIB, 10 * GIB);

    private final ScriptedScheduling scripted = new ScriptedScheduling();
    private final Scheduling state = scripted.scheduling;
    private final Cluster cluster = state.cluster();
    private final Explanations explanations = new Explanations(scripted);

    /** Creates stores 1 to 4 in the zones z1, z2, z3, z1, and region 100 on the first three. */
    ExplanationsTest() {
        cluster.now(60 * MINUTE);
        for (long id = 1; id <= 4; id++) {
            store(id, Map.of("zone", "z" + ((id - 1) % 3 + 1)));
        }
        region(100, "1 2 3");
    }

    private void store(long id, Map<String, String> labels) {
        cluster.stores().put(new Store(StoreInfo.of(id, "store" + id, labels)));
        heartbeat(id, ROOMY, 0);
    }

    private void heartbeat(long id, StoreStats stats, long millisAgo) {
        cluster.stores().get(id).heartbeat(stats, cluster.now() - millisAgo);
    }

    /** Adds a region. A store id may end in L (learner), I, D (joint state) or p (pending). */
    private void region(long id, String stores) {
        Region.Builder region = Region.builder(id);
        List<Peer> peers = new ArrayList<>();
        for (String text : stores.split(" ", -1)) {
            long store = text.charAt(0) - '0';
            PeerRole role =
                    switch (text.substring(1).replace("p", "")) {
                        case "L" -> PeerRole.LEARNER;
                        case "I" -> PeerRole.INCOMING_VOTER;
                        case "D" -> PeerRole.DEMOTING_VOTER;
                        default -> PeerRole.VOTER;
                    };
            peers.add(new Peer(id * 10 + store, store, role, false));
            if (text.endsWith("p")) {
                region.pending(peers.getLast());
            }
        }
        region.span(new KeySpan(Bytes.utf8("k" + id), Bytes.utf8("k" + (id + 1))))
                .epoch(new Epoch(1, 1))
                .flow(RegionFlow.ofSize(96, 900_000));
        cluster.regions().put(region.peers(peers).leader(peers.get(0)).reported(true).build());
    }

    private void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    private void offline(long id) {
        Store store = cluster.stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
    }

    private List<Finding> drain(long id) {
        return explanations.ofStore(id).join().stream()
                .filter(finding -> finding.source().equals("drain"))
                .toList();
    }

    private String regionText() {
        return explanations.ofRegion(100).join().toString();
    }

    private boolean patrolRepairs() {
        for (int i = 0; i < 5; i++) {
            state.tick(cluster.now() + 20, () -> false);
        }
        return state.operators().get(100) != null;
    }

    /** Asserts that exactly this cause blocks the store, and that no operator is created. */
    private void assertStuck(long id, Cause cause, String reason, String step) {
        List<Finding> blocking = drain(id).stream().filter(Finding::blocking).toList();
        assertEquals(List.of(cause), blocking.stream().map(Finding::cause).toList());
        assertTrue(blocking.get(0).reason().contains(reason), blocking.toString());
        assertTrue(blocking.get(0).nextStep().contains(step), blocking.toString());
        assertFalse(patrolRepairs());
    }

    private void assertMoves(long id) {
        assertEquals(
                List.of(Cause.REMAINING, Cause.MOVING),
                drain(id).stream().map(Finding::cause).toList());
        assertTrue(patrolRepairs());
        assertEquals("1 region: an operator is running", drain(id).get(1).reason());
    }

    @Test
    void aDrainShowsWhatIsLeft() {
        assertEquals(List.of(), drain(1));
        offline(1);
        assertEquals("1 region left (96 MiB, 1 leader)", drain(1).get(0).reason());
        assertMoves(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tooFewStores(boolean rules) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        cluster.stores().remove(4);
        offline(3);
        assertStuck(
                3,
                Cause.TOO_FEW_STORES,
                "needs 3 replicas, and 2 stores are available",
                "pdctl store cancel-delete 3");
        store(5, Map.of());
        assertMoves(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void isolation(boolean rules) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        set(Setting.LOCATION_LABELS, List.of("zone"));
        set(Setting.ISOLATION_LEVEL, "zone");
        offline(3);
        assertStuck(3, Cause.ISOLATION, "store 4 cannot take the peer", "in an unused zone");
        store(5, Map.of("zone", "z3"));
        assertMoves(3);
    }

    @Test
    void theLastStoreThatMatchesARule() {
        store(5, Map.of("engine", "tiflash"));
        Rule learner =
                Rule.of("tiflash", "t1", Rule.Role.LEARNER, 1)
                        .withConstraints(LabelConstraint.in("engine", "tiflash"));
        cluster.rules(cluster.rules().change().set(learner).build(0));
        region(100, "1 2 3 5L");
        // A full store that the rule does not allow is not the cause.
        heartbeat(4, StoreStats.ofSpace(100 * GIB, GIB, 99 * GIB), 0);
        offline(5);
        assertStuck(
                5,
                Cause.NO_MATCHING_STORE,
                "tiflash/t1 needs 1 replica on stores with engine in [tiflash], and 0 stores",
                "label such a store");
        store(6, Map.of("engine", "tiflash"));
        assertMoves(5);
    }

    @Test
    void unusableTargets() {
        offline(3);
        heartbeat(4, StoreStats.ofSpace(100 * GIB, GIB, 99 * GIB), 0);
        assertStuck(3, Cause.LOW_SPACE, "low-space-ratio (0.8)", "free disk space on store 4");
        heartbeat(4, ROOMY, MINUTE);
        assertStuck(3, Cause.TARGET_DOWN, "within 20 seconds", "start store 4");
        heartbeat(4, ROOMY, 31 * MINUTE);
        assertStuck(3, Cause.TARGET_DOWN, "max-store-down-time", "start store 4");
        store(4, Map.of("specialUse", "reserved"));
        assertStuck(3, Cause.RESERVED_STORE, "specialUse", "remove the label");
        store(4, Map.of());
        assertMoves(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4 add-peer", "3 remove-peer"})
    void onlyATinyStoreLimitBlocks(String limit) {
        offline(3);
        long id = limit.charAt(0) - '0';
        StoreLimits.Change change =
                id == 4 ? StoreLimits.Change.ADD_PEER : StoreLimits.Change.REMOVE_PEER;
        cluster.limits().take(id, change, StoreLimits.REGION_COST, Priority.HIGH);
        assertEquals(Cause.STORE_LIMIT, drain(3).get(1).cause());
        assertFalse(drain(3).get(1).blocking());
        cluster.limits().rate(id, change, 0.001);
        cluster.limits().take(id, change, StoreLimits.REGION_COST, Priority.HIGH);
        String step = "pdctl store limit " + limit.replace(" ", " 15 ");
        assertStuck(3, Cause.STORE_LIMIT, "(0.001 per minute)", step);
        cluster.limits().rate(id, change, 15);
        assertMoves(3);
    }

    @Test
    void stoppedRepair() {
        offline(3);
        set(Setting.HALT_SCHEDULING, true);
        assertStuck(3, Cause.HALTED, "halt-scheduling (true)", "set halt-scheduling false");
        set(Setting.HALT_SCHEDULING, false);
        cluster.failures().blockingRecord("rules/x", "not JSON");
        assertStuck(3, Cause.HALTED, "invalid record rules/x", "pdctl doctor");
        cluster.failures().corrected("rules/x");
        set(Setting.REPLICA_SCHEDULE_LIMIT, 0L);
        assertStuck(3, Cause.SCHEDULE_LIMIT, "is 0", "set replica-schedule-limit 64");
        set(Setting.REPLICA_SCHEDULE_LIMIT, 64L);
        state.patrol().check().pause(Checker.RULE, MINUTE);
        assertStuck(3, Cause.CHECKER_PAUSED, "rule checker", "resume-checker rule");
        set(Setting.ENABLE_PLACEMENT_RULES, false);
        set(Setting.ENABLE_REPLACE_OFFLINE_REPLICA, false);
        assertStuck(3, Cause.REPAIR_DISABLED, "is false", "enable-replace-offline-replica true");
        set(Setting.ENABLE_REPLACE_OFFLINE_REPLICA, true);
        assertMoves(3);
    }

    @Test
    void aTemporaryLimitIsNamedWithItsExpiryAndTheCommandThatEndsIt() {
        cluster.settings(
                cluster.settings()
                        .withTemporary(Setting.REPLICA_SCHEDULE_LIMIT, 0L, 1_000)
                        .withTemporary(Setting.LEADER_SCHEDULE_LIMIT, 0L, 1_000));
        String expiry = "-schedule-limit is 0, temporarily until 1970-01-01T00:00:01Z";
        assertTrue(explanations.ofStore(1).join().toString().contains("leader" + expiry));
        offline(3);
        assertStuck(3, Cause.SCHEDULE_LIMIT, expiry, "delete temporary replica-schedule-limit");
    }

    @Test
    void allObstaclesAreReportedTogether() {
        cluster.stores().remove(4);
        offline(3);
        set(Setting.HALT_SCHEDULING, true);
        set(Setting.REPLICA_SCHEDULE_LIMIT, 0L);
        assertEquals(
                List.of(Cause.REMAINING, Cause.HALTED, Cause.SCHEDULE_LIMIT, Cause.TOO_FEW_STORES),
                drain(3).stream().map(Finding::cause).toList());
    }

    @Test
    void aSurplusPeerOnTheOnlyFreeStoreDoesNotBlock() {
        offline(3);

        region(100, "1 2 3 4L");
        assertMoves(3);
    }

    @Test
    void regionsWithDifferentCandidatesShareOneFinding() {
        set(Setting.LOCATION_LABELS, List.of("zone"));
        set(Setting.ISOLATION_LEVEL, "zone");
        region(101, "4 2 3");
        offline(3);
        assertStuck(3, Cause.ISOLATION, "2 regions, such as region 100: store 4", "unused zone");
    }

    @Test
    void aLargeStoreIsSampled() {
        for (long id = 101; id < 400; id++) {
            region(id, id % 2 == 0 ? "3 1 2" : "1 2 3");
        }
        cluster.stores().remove(4);
        offline(3);
        assertEquals(300, drain(3).get(0).regions());
        assertTrue(drain(3).get(1).reason().startsWith("64 of 64 sampled regions: too few"));
    }

    @Test
    void anEmptyStoreSaysWhyItIsNoTombstoneYet() {
        offline(4);
        assertEquals(Cause.DRAINED, drain(4).get(1).cause());
        heartbeat(4, stats(7, 0), 0);
        assertEquals(Cause.STORE_REPORTS_REGIONS, drain(4).get(1).cause());
        heartbeat(4, stats(7, 0), MINUTE);
        assertEquals(Cause.UNVERIFIED, drain(4).get(1).cause());
    }

    private static StoreStats stats(int regions, long slowScore) {
        return new StoreStats(
                100 * GIB, 90 * GIB, 0, regions, 0, 0, false, false, slowScore, Map.of(), 0, 0, 0,
                0, 0, 0, 10);
    }

    @Test
    void aSlowStoreEvictionIsNamed() {
        heartbeat(2, stats(1, 100), 0);
        state.tick(cluster.now() + 5_000, () -> false);
        Finding eviction = explanations.ofStore(2).join().get(0);
        assertEquals("evict-slow-store-scheduler", eviction.source());
        assertEquals("keeps leaders off this store: slow disk (slow score 100)", eviction.reason());
    }

    @Test
    void aLostQuorumIsReportedInsteadOfTheStaleHeartbeat() {
        assertTrue(regionText().contains("satisfy the placement rules"));
        heartbeat(2, ROOMY, MINUTE);
        assertFalse(regionText().matches(".*(satisfy|quorum).*"), regionText());
        assertTrue(regionText().contains("store 2 sends no heartbeats"), regionText());
        heartbeat(3, ROOMY, MINUTE);
        List<Finding> findings = explanations.ofRegion(100).join();
        assertEquals(List.of(Cause.NO_QUORUM), findings.stream().map(Finding::cause).toList());
        assertTrue(findings.get(0).nextStep().startsWith("start stores 2, 3;"));
        offline(3);
        assertEquals(Cause.NO_QUORUM, drain(3).get(1).cause());
    }

    @Test
    void learnersDoNotVoteAndTheJointStateNeedsBothMajorities() {
        heartbeat(3, ROOMY, MINUTE);
        heartbeat(4, ROOMY, MINUTE);
        Map.of(
                        "1 2 3 4L",
                        false,
                        "1 3 2L",
                        true,
                        "1 2 3D 4I",
                        false,
                        "1 3 2D 4I",
                        true,
                        "1 3 4D 2I",
                        true)
                .forEach((peers, lost) -> {
                    region(100, peers);
                    assertEquals(lost, regionText().contains("NO_QUORUM"), peers);
                });
    }

    @Test
    void fiveReplicasOnThreeStoresAreTooFewStores() {
        cluster.stores().remove(4);
        set(Setting.MAX_REPLICAS, 5L);
        assertEquals(
                "too few stores: placement rule pd/default needs 5 replicas, and 3 stores are"
                        + " available",
                explanations.ofRegion(100).join().get(0).reason());
    }

    @Test
    void aHealthySurplusPeerIsNotCalledDown() {
        region(100, "1 2 3p 4L");
        List<Finding> onSurplus =
                explanations.ofRegion(100).join().stream()
                        .filter(finding -> finding.reason().contains("surplus peer"))
                        .toList();
        assertEquals(1, onSurplus.size(), regionText());
        assertFalse(
                explanations.ofRegion(100).join().stream()
                        .anyMatch(f -> f.storeId() != 0 && f.reason().contains("down")));
    }

    @Test
    void aNewLeaderWaitsForTheFirstHeartbeatOfATarget() {
        offline(3);
        Store target = new Store(cluster.stores().get(4).info());
        target.inherit(cluster.now());
        target.restoreLastHeartbeat(cluster.now() - 4 * MINUTE);
        cluster.stores().put(target);
        Finding finding = drain(3).get(1);
        assertEquals(Cause.TARGET_UNHEARD, finding.cause());
        assertFalse(finding.blocking());
        String all = explanations.ofStore(3).join() + regionText() + explanations.ofStore(4).join();
        assertFalse(all.contains("start store") || all.contains("within 20 seconds"), all);
    }

    @Test
    void theWaitForABetterLocationIsNamedWithItsEnd() {
        set(Setting.LOCATION_LABELS, List.of("zone"));
        store(5, Map.of("zone", "z2"));
        offline(1);
        heartbeat(4, ROOMY, 10 * MINUTE);
        assertTrue(drain(1).stream().noneMatch(Finding::blocking));
        assertTrue(drain(1).toString().contains("better location; in 20m"), drain(1).toString());
        heartbeat(4, ROOMY, 0);
        long began = cluster.unixMillis() - 31 * MINUTE;
        state.maintenance().set(4, new Maintenance(began, began + 600 * MINUTE, "admin", 0));
        assertMoves(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
TiDB_DDL_154 | table_rule_154_0 | change the placement policy of table 154 in SQL
TiDB_GLOBAL  | tidb_global_0    | ALTER RANGE global
TiDB_META    | tidb_meta_0      | ALTER RANGE meta
tiflash      | table-154-r      | SET TIFLASH REPLICA
pd           | restore-t154     | stop the online restore of table 154
reports      | copy             | rule
""")
    void theAdviceForARuleNamesItsOwner(String group, String id, String advice) {
        Rule plain = Rule.of(group, id, Rule.Role.LEARNER, 5);
        region(100, "1 2 3 4L");
        for (Rule rule : List.of(plain, plain.withConstraints(LabelConstraint.in("zone", "z9")))) {
            cluster.rules(cluster.rules().change().set(rule).build(0));
            Finding finding =
                    explanations.ofRegion(100).join().stream()
                            .filter(Finding::blocking)
                            .findFirst()
                            .orElseThrow();
            assertTrue(finding.nextStep().contains(advice), finding::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1 2 9", "true, 1 8 9", "true, 1 2 3 9", "true, 1 2 3 9L", "false, 1 2 3 9L"})
    void aForgottenStoreKeepsItsPeersWhileItSendsHeartbeats(boolean rules, String peers) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        forget(8, 9);
        region(100, peers);
        assertFalse(patrolRepairs());
        assertTrue(regionText().contains("restart store 9"), regionText());

        cluster.now(cluster.now() + 31 * MINUTE);
        cluster.stores().all().forEach(store -> heartbeat(store.id(), ROOMY, 0));
        assertTrue(patrolRepairs(), "silent for max-store-down-time");
    }

    @ParameterizedTest
    @CsvSource({"true, 1 2 3 4", "true, 1 2 3 4L", "false, 1 2 3 4"})
    void aSurplusPeerFromBeforeARecoveryStaysDuringTheHold(boolean rules, String peers) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        region(100, peers);
        cluster.keepSurplusBelow(1L << 50);
        assertFalse(patrolRepairs());
        assertTrue(regionText().contains("kept during the GC hold"), regionText());

        cluster.keepSurplusBelow(0);
        assertTrue(patrolRepairs());
    }

    @ParameterizedTest
    @CsvSource({"true, 1 2 3 4", "true, 1 2 3 4L", "false, 1 2 3 4"})
    void theHoldDoesNotDelayADrain(boolean rules, String peers) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        region(100, peers);
        cluster.keepSurplusBelow(1L << 50);
        offline(4);
        assertTrue(patrolRepairs(), regionText());
    }

    private void forget(long... ids) {
        state.recovery().unregistered().mayHaveLostRecords(true);
        Arrays.stream(ids).forEach(state.recovery().unregistered()::onHeartbeat);
    }

    @ParameterizedTest
    @CsvSource({"true, 1 9", "true, 1 9 2", "false, 1 9 2"})
    void aForgottenStoreDoesNotHoldUpOtherRepairs(boolean rules, String peers) {
        set(Setting.ENABLE_PLACEMENT_RULES, rules);
        forget(9);
        region(100, peers);
        offline(2);
        assertTrue(patrolRepairs(), regionText());
        assertFalse(state.operators().get(100).brief().contains("9"));
    }

    @Test
    void anEmptyRegionNamesAllLastingObstaclesToItsMerge() {
        region(101, "1 2 3");
        Region empty = cluster.regions().get(100).toBuilder().flow(RegionFlow.ofSize(1, 0)).build();
        cluster.regions().put(empty);
        assertFalse(regionText().contains("NO_MERGE"));

        Rule rule =
                Rule.of("tiflash", "t", Rule.Role.LEARNER, 1)
                        .withSpan(cluster.regions().get(101).span());
        cluster.rules(cluster.rules().with(Map.of(rule.key(), rule), Map.of()));
        set(Setting.MAX_MERGE_REGION_SIZE, 0L);
        assertTrue(regionText().contains("a placement rule begins or ends"), regionText());
        assertTrue(regionText().contains("config set max-merge-region-size 54"), regionText());
    }

    private Map<RepairState, List<Long>> repairs(RepairSurvey.Scope scope) {
        return new RepairSurvey(scripted)
                .run(scope, scan -> CompletableFuture.completedFuture(scan.get()))
                .join()
                .repairs();
    }

    @Test
    void aLeaderThatAMaintenanceKeepsAwayIsNoDueRepair() {
        Rule leader =
                Rule.of("pd", "leader", Rule.Role.LEADER, 1)
                        .withConstraints(LabelConstraint.in("zone", "z2"));
        Rule others = Rule.of("pd", "default", Rule.Role.VOTER, 2);
        cluster.rules(
                cluster.rules().with(Map.of(leader.key(), leader, others.key(), others), Map.of()));
        assertEquals(Map.of(RepairState.QUEUED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));

        long now = cluster.unixMillis();
        state.maintenance().set(2, new Maintenance(now, now + 60 * MINUTE, "admin", 0));
        assertEquals(Map.of(RepairState.DEFERRED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
    }

    @Test
    void aBrokenIsolationLevelIsNamedAlsoWithoutAFreeStore() {
        offline(3);
        region(100, "1 2 4");
        Rule rule =
                Rule.of("pd", "default", Rule.Role.VOTER, 3)
                        .withReplicas(3, List.of("zone"), "zone");
        cluster.rules(cluster.rules().with(Map.of(rule.key(), rule), Map.of()));
        assertTrue(regionText().contains("add a store in an unused zone"), regionText());
    }

    private void reportDown(long store, long seconds) {
        Region region = cluster.regions().get(100);
        cluster.regions()
                .put(region.toBuilder().down(region.peerOn(store), seconds).reported(true).build());
    }

    @Test
    void aDownPeerOnARunningStoreIsNotPromisedARepair() {
        reportDown(3, 700);
        assertEquals(Map.of(RepairState.WAITING, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
        assertFalse(regionText().contains("satisfy"), regionText());

        region(100, "1 2 3");
        reportDown(3, 172_800);
        assertEquals(Map.of(RepairState.BLOCKED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
        assertTrue(regionText().contains("pdctl operator add transfer-peer 100 3 4"), regionText());
        assertFalse(patrolRepairs());
    }

    @Test
    void anOperatorThatKeepsTheDownPeerIsNoRepair() {
        Region region = cluster.regions().get(100);
        assertTrue(
                state.operators()
                        .add(OperatorFactory.transferLeader(cluster, region, "balance-leader", 2)));
        reportDown(3, 172_800);

        assertEquals(Map.of(RepairState.BLOCKED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
    }

    @Test
    void aRepairIsQueuedOnlyIfTheCheckersCanMakeIt() {
        assertEquals(Map.of(), repairs(RepairSurvey.Scope.UNHEALTHY));

        region(100, "1 2");
        assertEquals(
                Map.of(RepairState.QUEUED, List.of(100L)),
                repairs(RepairSurvey.Scope.UNHEALTHY),
                regionText());

        offline(3);
        offline(4);
        assertEquals(
                Map.of(RepairState.BLOCKED, List.of(100L)), repairs(RepairSurvey.Scope.UNHEALTHY));
    }

    @Test
    void aMoveToABetterLocationIsFoundBeforeItStarts() {
        region(100, "1 2 4");
        set(Setting.ENABLE_PLACEMENT_RULES, false);
        set(Setting.LOCATION_LABELS, List.of("zone"));

        assertEquals(Map.of(), repairs(RepairSurvey.Scope.UNHEALTHY));
        assertEquals(Map.of(RepairState.QUEUED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
        set(Setting.REPLICA_SCHEDULE_LIMIT, 0L);
        assertEquals(Map.of(RepairState.BLOCKED, List.of(100L)), repairs(RepairSurvey.Scope.ALL));
        heartbeat(3, ROOMY, MINUTE);
        assertEquals(Map.of(), repairs(RepairSurvey.Scope.ALL));
    }

    @Test
    void aRegionOfAnEarlierTermHasNoSizeAndNoVerdict() {
        cluster.regions().put(cluster.regions().get(100).toBuilder().reported(false).build());

        assertTrue(regionText().contains("NOT_REPORTED"), regionText());
        assertEquals(0, cluster.regions().published(cluster.regions().get(100)).sizeMib());
        RegionQuery.Result listed =
                RegionQuery.of(cluster, RegionFilter.ofChecks(Set.of("not-reported")), false)
                        .first(KeySpan.ALL, 9);
        assertEquals(List.of(1, 1), List.of(listed.matched(), listed.unreported()));
    }
}
