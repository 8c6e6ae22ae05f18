package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;

class OperatorBuilderTest {
    /**
     * The table of test cases. The FOR column lists the operator's kinds: region (R) and leader
     * (L).
     */
    private static final String WANTED =
            """
            ID  | MODE | REGION     | WANTED | FOR | STEPS
            B3  | JC   | {1*,2L}    | 2,1    | L   | PL2 TL1>2
            B3  | old  | {1*,2L}    | 2,1    | L   | PL2 TL1>2
            B4  | old  | {1*,2,3L}  | 4,5L   | RL  | AL4 PL4 RP2 AL5 RP3 TL1>4 RP1
            B5  | JC   | {1*,2,3L}  | 4,5L   | RL  | AL4 AL5 ENTER{+4 -1 -2} TL1>4 LEAVE RP1 RP2 RP3
            B6  | old  | {1*}       | 2      | RL  | AL2 PL2 TL1>2 RP1
            B7  | JC   | {1*}       | 2      | RL  | AL2 ENTER{+2 -1} TL1>2 LEAVE RP1
            B8  | old  | {1*,2}     | 1,2L   | R   | RP2 AL2
            B9  | JC   | {1*,2}     | 1,2L   | -   | ENTER{-2}
            B10 | old  | {1*,2L}    | 2,3L   | RL  | AL3 PL2 TL1>2 RP1
            B11 | JC   | {1*,2,3L}  | 2,3    | RL  | TL1>2 ENTER{+3 -1} LEAVE RP1
            B12 | JC   | {1*,2,3L}  | 3,1    | RL  | ENTER{+3 -2} LEAVE TL1>3 RP2
            B13 | JC   | {1*,2}     | 1,2,3L | R   | AL3
            B14 | JC   | {1*,2L,3}  | 1,3    | R   | RP2
            B15 | JC   | {1*,2L,3L} | 1      | R   | RP2 RP3
            B16 | JC   | {1*,2}     | 1      | R   | ENTER{-2} RP2
            B17 | JC   | {1*,2,3}   | 1,2,3L | -   | ENTER{-3}
            # witnesses: a voter loses its vote while it has no data
            -   | JC   | {1*,2w,3}  | 1,3w,2 | R   | ENTER{-2} SWITCH{3w 2} ENTER{+2}
            -   | JC   | {1*,2,3}   | 1,2,3w | R   | SWITCH{3w}
            -   | old  | {1*,2w,3}  | 1,2,3  | R   | RP2 AL2w SWITCH{2} PL2
            """;

    private static final String MERGES =
            """
            ID  | SOURCE | TARGET | STEPS                                  | KINDS
            B25 | {1*,2} | {1*,2} | MERGE                                  | merge
            B26 | {1*,2} | {2*,3} | AL3 TL1>2 ENTER{+3 -1} LEAVE RP1 MERGE | merge,region,leader
            """;

    private static final String MOVES =
            """
            ID  | REGION   | ROLES    | STEPS
            B33 | {1*,2,3} | 2L 3l 4V | AL4 TL1>2 ENTER{+4 -1 -3} LEAVE RP1
            B34 | {1*,2,3} | 2V 3V 4L | AL4 ENTER{+4 -1} TL1>4 LEAVE RP1
            B35 | {1*,2,3} | 4L 5V 6V | AL4 AL5 AL6 ENTER{+4 +5 +6 -1 -2 -3} TL1>4 LEAVE RP1 RP2 RP3
            B36 | {3*,4,5} | 3F 4V 5F | TL3>4
            B37 | {4*,3,5} | 1F 2F 4F | region need at least 1 voter or leader
            """;

    private final Cluster cluster = Fixture.cluster();

    @BeforeEach
    void tenStoresInThreeZones() {
        String[] places = {
            "z1h1", "z1h1", "z1h1", "z1h1", "z1h1", "z1h2", "z1h2", "z2h1", "z2h2", "z3h1"
        };
        for (int i = 0; i < places.length; i++) {
            String zone = places[i].substring(0, 2);
            Fixture.store(cluster, i + 1, Map.of("zone", zone, "host", places[i].substring(2)));
        }
        set(Setting.LOCATION_LABELS, List.of("zone", "host"));
        set(Setting.REJECT_LEADER_LABELS, List.of("zone=z3"));
    }

    private void set(Setting setting, Object value) {
        cluster.settings(cluster.settings().with(setting, value));
    }

    private static Region region(String peers) {
        return Fixture.region(1, peers);
    }

    private OperatorBuilder builder(String peers) {
        return OperatorBuilder.of(cluster, region(peers), "test");
    }

    /** Builds an operator. {@code wanted} lists all target peers, with the leader first. */
    private Operator build(String peers, String wanted) {
        Region target = region(wanted);
        Map<Long, Peer> byStore = new TreeMap<>();
        target.peers().forEach(peer -> byStore.put(peer.storeId(), peer));
        return builder(peers).peers(byStore).leader(target.peers().get(0).storeId()).build();
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = WANTED)
    void buildsStepsFromCurrentToTargetPeers(
            String id, String mode, String peers, String wanted, String kinds, String steps) {
        set(Setting.ENABLE_JOINT_CONSENSUS, mode.equals("JC"));
        Operator operator = build(peers, wanted);
        assertEquals(steps, StepNotation.of(operator), id);
        assertEquals(kinds.contains("R"), operator.kinds().contains(OperatorKind.REGION), id);
        assertEquals(kinds.contains("L"), operator.kinds().contains(OperatorKind.LEADER), id);
    }

    @Test
    void versionsBeforeFiveUseNoJointConsensus() {
        set(Setting.CLUSTER_VERSION, "4.0.16");
        assertEquals("AL2 PL2 TL1>2 RP1", StepNotation.of(build("{1*}", "2")));
        set(Setting.CLUSTER_VERSION, "5.0.0-rc.1");
        assertEquals("AL2 PL2 TL1>2 RP1", StepNotation.of(build("{1*}", "2")));
        set(Setting.CLUSTER_VERSION, "5.0.0");
        assertTrue(StepNotation.of(build("{1*}", "2")).contains("ENTER"));
    }

    @Test
    void rejectsInvalidChanges() {
        Peer ten = Peer.voter(0, 10);
        refused("B1", "no operator step", () -> build("{1*,2}", "1,2"));
        refused("B2", "not allowed", () -> build("{1*}", "10"));
        refused("B2", "no valid leader", () -> builder("{1*}").remove(1).add(ten).build());
        refused(
                "B18",
                "cannot add peer store_id:1 : already have peer id:1 store_id:1 ",
                () -> builder("{1*,2,3L}").add(Peer.voter(0, 1)));
        refused("B18", "is not learner", () -> builder("{1*,2,3L}").promote(1));
        refused("B18", "not found", () -> builder("{1*,2,3L}").remove(4));
        refused("B18", "not found", () -> builder("{1*,2,3L}").leader(4));
        refused("B18", "not voter", () -> builder("{1*,2,3L}").leader(3));
        refused("B19", "is target leader", () -> builder("{1*,2,3L}").leader(2).remove(2));
        refused("B20", "unhealthy", () -> builder("{1*,2Lp}").promote(2));
        refused("B20", "unhealthy", () -> builder("{1*,2Ld}").promote(2));
        refused("B21", "no leader", () -> builder("{1,2}"));
        refused("B21", "no voter", () -> builder("{1*,2}").remove(2).demote(1).build());
        refused("", "nil peer", () -> builder("{1*}").add(Peer.voter(0, 0)));
        refused("", "joint state", () -> builder("{1*,2D,3I}"));
    }

    private static void refused(String id, String because, Executable asked) {
        String message = assertThrows(OperatorRefused.class, asked, id).getMessage();
        assertTrue(message.contains(because), id + ": " + message);
    }

    @Test
    void placementRulesRestrictTheLeader() {
        LabelConstraint inZone2 = LabelConstraint.in("zone", "z2");
        LabelConstraint inZone1 = LabelConstraint.in("zone", "z1");
        Rule leader = Rule.of("pd", "default", Rule.Role.LEADER, 1).withConstraints(inZone2);
        Rule follower = Rule.of("pd", "near", Rule.Role.FOLLOWER, 2).withConstraints(inZone1);
        cluster.rules(cluster.rules().change().set(leader).set(follower).build(0));
        Region region = region("{1*,2,8}");
        assertEquals(
                "TL1>8", StepNotation.of(OperatorFactory.transferLeader(cluster, region, "x", 8)));
        refused("", "not allowed", () -> OperatorFactory.transferLeader(cluster, region, "x", 2));
        assertEquals(
                "TL1>2",
                StepNotation.of(OperatorFactory.forceLeader(cluster, region, "x", 2, List.of())));
        assertEquals(
                "TL1>8", StepNotation.of(OperatorFactory.transferLeader(cluster, region, "x", 8)));
        assertThrows(
                OperatorRefused.class,
                () -> OperatorFactory.transferLeader(cluster, region, "x", 2));
        KeySpan end = new KeySpan(Bytes.utf8("m"), Bytes.EMPTY);
        Rule half = Rule.of("pd", "half", Rule.Role.LEARNER, 1).withSpan(end);
        cluster.rules(cluster.rules().change().set(half).build(0));
        refused("", "no placement rule", () -> builder("{1*,2,8}"));
    }

    @Test
    void theLeaderMovesInTheJointStateTooButToVotersOnly() {
        Region joint = region("{1*,2,3D,4I}");
        refused(
                "B22",
                "not allowed",
                () -> OperatorFactory.transferLeader(cluster, joint, "test", 3));
        Operator operator = OperatorFactory.transferLeader(cluster, joint, "test", 4);
        assertEquals("TL1>4", StepNotation.of(operator), "B22");
        assertEquals("transfer leader: store 1 to 4", operator.brief());
        Region plain = region("{1*,2,3}");
        refused(
                "B23",
                "no operator step",
                () -> OperatorFactory.transferLeader(cluster, plain, "test", 1));
        refused(
                "B23",
                "not found",
                () -> OperatorFactory.transferLeader(cluster, plain, "test", 4));
    }

    @Test
    void anEvictionListsAllEligibleTargets() {
        Region region = region("{1*,2,3L,4p,5}");
        Operator operator =
                OperatorFactory.transferLeader(cluster, region, "test", 5, List.of(5L, 4L, 3L, 2L));
        assertEquals(List.of(new TransferLeader(1, 5, List.of(2L, 5L))), operator.steps());
        assertEquals(
                "evict leader: from store 1 to one in [2 5], or to 5 (for compatibility)",
                operator.brief());
    }

    @Test
    void regionsInTheJointStateAreNeitherSplitNorMerged() {
        Region joint = Fixture.region(2, "m", "", "{1*,2D,3I}");
        Region plain = Fixture.region(3, "", "m", "{1*,2}");
        refused(
                "B24",
                "joint state",
                () ->
                        OperatorFactory.split(
                                cluster, joint, "x", Command.SplitPolicy.SCAN, List.of()));
        refused("B27", "joint state", () -> OperatorFactory.mergePair(cluster, joint, plain, "x"));
        refused("B27", "joint state", () -> OperatorFactory.mergePair(cluster, plain, joint, "x"));
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = MERGES)
    void theSourceOfAMergeGoesToTheStoresOfTheTargetFirst(
            String id, String source, String target, String steps, String kinds) {
        List<Operator> pair =
                OperatorFactory.mergePair(
                        cluster,
                        Fixture.region(68, "", "m", source),
                        Fixture.region(86, "m", "", target),
                        "merge-region",
                        OperatorKind.MERGE);
        assertEquals(steps, StepNotation.of(pair.get(0)), id);
        assertEquals("PASSIVE", StepNotation.of(pair.get(1)), id);
        assertEquals(
                List.of(kinds, kinds),
                pair.stream().map(o -> OperatorKind.text(o.kinds())).toList(),
                id);
        assertEquals(pair.get(0).timeoutMillis(), pair.get(1).timeoutMillis());
        assertEquals(pair.get(0), pair.get(1).partner());
        assertEquals("merge: region 68 to 86", pair.get(1).brief());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | REGION        | REMOVING | STEPS              | KINDS
                    B28 | {1*,2,3D,4I}  | -        | LEAVE{+4 -3}       | unknown
                    B29 | {1D*,2,3,4I}  | -        | TL1>2 LEAVE{+4 -1} | leader
                    B29 | {1D*,2,3,4I}  | 2        | TL1>3 LEAVE{+4 -1} | leader
                    B29 | {1D*,2,3,4I}  | 2,3      | TL1>4 LEAVE{+4 -1} | leader
                    B30 | {1D*,2,3,4I}  | 1,2,3,4  | TL1>2 LEAVE{+4 -1} | leader
                    B31 | {1I*,2,3D,4I} | -        | LEAVE{+1 +4 -3}    | unknown
                    """)
    void aRegionLeftInTheJointStateIsTakenOutOfIt(
            String id, String peers, String removing, String steps, String kinds) {
        for (String store : removing.replace("-", "").split(",", -1)) {
            if (!store.isEmpty()) {
                var found = cluster.stores().get(Long.parseLong(store));
                found.info(found.info().withState(NodeState.REMOVING));
            }
        }
        Operator operator = OperatorFactory.leaveJoint(cluster, region(peers));
        assertEquals(steps, StepNotation.of(operator), id);
        assertEquals(kinds, OperatorKind.text(operator.kinds()), id);
    }

    @Test
    void theStoreWithTheFewestLeadersTakesOver() {
        long id = 100;
        int[] leaders = {0, 100, 50, 10};
        for (int store = 1; store <= 3; store++) {
            for (int i = 0; i < leaders[store]; i++, id++) {
                String start = String.format("k%03d", id);
                String end = String.format("k%03d", id + 1);
                cluster.regions().put(Fixture.region(id, start, end, "{" + store + "*}"));
            }
        }
        Operator operator = OperatorFactory.leaveJoint(cluster, region("{1D*,2,3}"));
        assertEquals("TL1>3 LEAVE{-1}", StepNotation.of(operator), "B32");
    }

    @ParameterizedTest
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = MOVES)
    void aRegionIsMovedToStoresWithRoles(String id, String peers, String allRoles, String steps) {
        Map<Long, Rule.Role> roles = new TreeMap<>();
        for (String role : allRoles.split(" ")) {
            Rule.Role wanted = Rule.Role.values()["VLFl".indexOf(role.charAt(1))];
            roles.put(Long.parseLong(role.substring(0, 1)), wanted);
        }
        String found;
        try {
            found = StepNotation.of(OperatorFactory.moveRegion(cluster, region(peers), "x", roles));
        } catch (OperatorRefused e) {
            found = e.getMessage();
        }
        assertEquals(steps, found, id);
    }

    @Test
    void aNewPeerGetsAFreshIdAndOthersKeepTheirs() {
        Operator operator = build("{1*,2,3}", "1,2,4");
        assertEquals(List.of(4L), ids(operator));
        Operator fresh = builder("{1*,2,3}").remove(3).add(Peer.voter(0, 4)).build();
        assertEquals(List.of(1001L), ids(fresh));
    }

    private static List<Long> ids(Operator operator) {
        return operator.steps().stream()
                .filter(AddLearner.class::isInstance)
                .map(step -> ((AddLearner) step).peer().id())
                .collect(Collectors.toList());
    }

    @Test
    void formatsOperatorsLikePd() {
        Operator operator =
                builder("{1*,2,3}")
                        .remove(1)
                        .add(Peer.voter(0, 4))
                        .kinds(OperatorKind.ADMIN)
                        .build();
        assertEquals(
                "test {mv peer: store [1] to [4]} (kind:admin,region,leader, region:1(1, 1),"
                        + " createAt:T3600000, startAt:0001-01-01 00:00:00 +0000 UTC,"
                        + " currentStep:0, size:10, steps:[0:{add learner peer 1001 on store 4},"
                        + " 1:{transfer leader from store 1 to store 2},"
                        + " 2:{use joint consensus, promote learner peer 1001 on store 4 to voter,"
                        + " demote voter peer 1 on store 1 to learner},"
                        + " 3:{leave joint state, promote learner peer 1001 on store 4 to voter,"
                        + " demote voter peer 1 on store 1 to learner},"
                        + " 4:{remove peer on store 1}], timeout:[18m0s])",
                operator.text(time -> "T" + time));
        assertEquals(385, OperatorKind.bits(operator.kinds()));
    }
}
