package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

class RuleCheckerTest {
    /** Cases for a rule with three voters, with joint consensus disabled and witnesses enabled. */
    private static final String THREE_VOTERS =
            """
            ID  | STORES           | REGION             | DONE
            U1  | 1 2 3            | 1*,2               | add-rule-peer HIGH AL3 PL3
            U3 | 1 2/down 3 4 | 1*,2d,3 | fast-replace-rule-down-peer URGENT AL4w PL4 RP2
            U4  | 1 2/removing 3 4 | 1*,2,3             | replace-rule-offline-peer HIGH AL4 PL4 RP2
            U5  | 1 2 3 4          | 1*,2,3,4           | remove-orphan-peer RP4
            U6  | 1 2 3 4 5 6      | 1*,2,3dp,4L,5L,6L  | remove-orphan-peer RP5
            U7  | 1 2 3 4 5 6      | 1*,2,3d,4Lp,5Lp,6L | remove-unhealthy-orphan-peer RP4
            U8  | 1 2 3 4 5 6/away | 1*,2,3dp,4L,5L,6L  | remove-orphan-peer RP6
            U9  | 1 2 3 4          | 1*,2,3p,4p         | none
            U10 | 1 2 3 4          | 1*,2,3p,4          | remove-orphan-peer RP3
            U11 | 1 2 3            | 2*,1L,3            | fix-peer-role PL1
            U16 | 1 2 3 4          | 1,2,3              | none
            """;

    private static final String OTHER_RULES =
            """
            ID  | STORES              | RULES              | REGION   | DONE
            U2  | 1z1 2z1 3z1 4z1     | 3 /zone !zone      | 1*,2     | none
            U12 | 1t1 2t1 3t2 | 1 [t2]; 2 follower [t1] | 1*,2,3 | fix-follower-role TL1>3
            U13 | 1t1 2t2             | 1 leader [t2]      | 1*,2     | fix-leader-role TL1>2
            U13 | 1t1 2t2/busy        | 1 leader [t2]      | 1*,2     | none
            U14 | 1z1 4z4 | 1 [z1]; 1 learner [z4] | 1*,4 | fix-demote-voter RP4 AL4
            U15 | 1h1 2h1 3h2 4h3     | 3 /host            | 1*,3,4   | none
            U15 | 1h1 2h1 3h2         | 3 /host            | 1*,2,3   | none
            U22 | 1z1 2z1 3z1 4z2 5z2 | 3 [z2]             | 1*,2,3   | add-rule-peer HIGH AL4 PL4
            U22 | 1z1 2z1 3z1 4z2 5z2 | 3 [z2]             | 1*,2,3,4 | remove-orphan-peer RP2
            U26 | 1 2 3               | 1 follower [h5]; 3 | 1*,2     | add-rule-peer HIGH AL3 PL3
            """;

    private static Scenario scenario(String stores, String rules) {
        return new Scenario(stores)
                .with(Setting.ENABLE_JOINT_CONSENSUS, false)
                .with(Setting.ENABLE_WITNESS, true)
                .rules(rules);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = THREE_VOTERS)
    void aRegionKeepsThreeVoters(String id, String stores, String peers, String done) {
        assertEquals(done, scenario(stores, "3").nextOperator(peers));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(useHeadersInDisplayName = true, delimiter = '|', textBlock = OTHER_RULES)
    void aRegionGetsWhatItsRulesAskFor(
            String id, String stores, String rules, String peers, String done) {
        assertEquals(done, scenario(stores, rules).nextOperator(peers));
    }

    /** A peer that shares a host with another peer moves to a different host (case U15). */
    @Test
    void peersMoveApart() {
        assertEquals(
                "move-to-better-location AL4 PL4 TL1>2 RP1",
                scenario("1h1:9 2h1 3h2 4h3", "3 /host").nextOperator("1*,2,3"));
    }

    /**
     * The voter rule and the learner rule both match the three stores of type t1, but the learner
     * rule matches no other store. A voter must therefore be added elsewhere, and another demoted
     * (cases U23 and U24).
     */
    @Test
    void aPeerMakesRoomWhereOnlyOtherRulesCanBeServed() {
        Scenario scenario = scenario("1t1 2t1 3t1 4", "3; 3 learner [t1]");
        assertEquals("add-rule-peer HIGH AL4 PL4", scenario.nextOperator("1*,2,3"));
        assertEquals("fix-demote-voter RP2 AL2", scenario.nextOperator("1*,2,3,4"));
        assertEquals("add-rule-peer HIGH AL1", scenario.nextOperator("2,3*,4"));
    }

    /**
     * The missing TiFlash replica is added first, because queries wait for it, whereas the store
     * that is being removed delays no query (case U19).
     */
    @Test
    void addsTiFlashReplicaBeforeReplacingOfflinePeer() {
        Scenario scenario =
                scenario("1 2/removing 3 4/tiflash 5", "3; 1 learner [tiflash]")
                        .with(Setting.ENABLE_WITNESS, false);
        assertEquals("add-rule-peer HIGH AL4", scenario.nextOperator("1*,2,3"));
        assertEquals(
                "replace-rule-offline-peer HIGH AL5 PL5 RP2", scenario.nextOperator("1*,2,3,4L"));
    }

    /**
     * An orphan peer replaces a down peer, but not a peer that is only pending (cases U17 and U18).
     */
    @Test
    void anOrphanTakesThePlaceOfALostPeer() {
        Scenario scenario =
                scenario("1 2 3/down 4", "3").with(Setting.ENABLE_JOINT_CONSENSUS, true);
        assertEquals(
                "replace-down-peer-with-orphan-peer ENTER{+4 -3} LEAVE RP3",
                scenario.nextOperator("1*,2,3dp,4L"));
        assertEquals("none", scenario.store("3").nextOperator("1*,2,3p,4L"));
    }

    @Test
    void orphanReplacesOfflinePeerWithoutCopying() {
        Scenario scenario = scenario("1 2 3/removing 4 5", "3");
        assertEquals(
                "replace-down-peer-with-orphan-peer PL4 RP3", scenario.nextOperator("1*,2,3,4L"));
        assertEquals("remove-replaced-orphan-peer RP3", scenario.nextOperator("1*,2,3,4"));
        assertEquals("remove-orphan-peer RP3", scenario("1 2 3 4", "2").nextOperator("1*,2,3"));
    }

    /**
     * The checker must not remove the healthy voter, because that would leave two voters, one of
     * them dead.
     */
    @Test
    void aHealthyVoterIsNeverRemovedWhileItIsNeeded() {
        Scenario scenario = scenario("1z1 2z1 3z1 9z3/down 5z2", "1 [z1]; 2 [z2+z3]");
        assertEquals("add-rule-peer HIGH AL5 PL5", scenario.nextOperator("1*,2L,3,9d"));
    }

    /** A region that lacks a peer waits until a suitable store joins the cluster (case U20). */
    @Test
    void aRegionWaitsForAStoreThatFits() {
        Scenario scenario = scenario("1 2", "3");
        assertEquals("none", scenario.nextOperator("1*,2"));
        assertTrue(scenario.check().waitsForStores(1));
        assertEquals("add-rule-peer HIGH AL3 PL3", scenario.store("3").nextOperator("1*,2"));
        assertFalse(scenario.check().waitsForStores(1));
    }

    /**
     * A region with five voters that needs only three loses its two peers on disconnected stores
     * (case U21). Covers every choice of leader and of disconnected stores.
     */
    @Test
    void removesSurplusPeersOnDisconnectedStoresFirst() {
        for (int leader = 1; leader <= 5; leader++) {
            for (int lost = 0; lost < 25; lost++) {
                int one = lost / 5 + 1;
                int other = lost % 5 + 1;
                if (one < other) {
                    Scenario scenario = scenario("1h1 2h2 3h3 4h4 5h5", "3");
                    scenario.store(one + "h" + one + "/away").store(other + "h" + other + "/away");
                    String peers = "1,2,3,4,5".replace("" + leader, leader + "*");
                    Region region = Fixture.region(1, peers);
                    for (int i = 0; i < 2; i++) {
                        List<Operator> found = scenario.check().check(region, (b, r, id, s) -> {});
                        region = after(found.get(0), region);
                    }
                    String left = region.peers() + " without " + one + " and " + other;
                    assertEquals(3, region.peers().size(), left);
                    assertTrue(region.peerOn(one) == null && region.peerOn(other) == null, left);
                }
            }
        }
    }

    private static Region after(Operator operator, Region region) {
        List<Peer> peers = new ArrayList<>(region.peers());
        Peer leader = region.leader();
        for (var step : operator.steps()) {
            if (step instanceof RemovePeer remove) {
                peers.removeIf(peer -> peer.storeId() == remove.peer().storeId());
            }
            if (step instanceof TransferLeader transfer) {
                leader = region.peerOn(transfer.to());
            }
        }
        return region.toBuilder().peers(peers).leader(leader).build();
    }

    @Test
    void spreadsLeadersOfARemovingStore() {
        Scenario scenario = scenario("1/removing 2 3 4 5", "3");
        Map<String, Integer> moves = new TreeMap<>();
        for (int id = 1; id <= 6; id++) {
            String done = scenario.nextOperator(Fixture.region(id, "1*,2,3"));
            String leader = done.replaceAll(".*-leader-peer .*(TL1>.).*", "$1");
            moves.merge(leader.replaceAll(" .*", ""), 1, Integer::sum);
        }
        // The six leaders spread evenly: two move to store 2, two move to store 3, and two stay on
        // store 1 until their peer is replaced.
        assertEquals(Map.of("TL1>2", 2, "TL1>3", 2, "replace-rule-offline-peer", 2), moves);
    }

    @Test
    void aDrainTriesEveryMatching() {
        Scenario scenario = scenario("1z1 2z1 4z2/removing 5z2", "1 [z2]; 2");
        assertEquals(
                "replace-rule-misplaced-peer HIGH AL2 PL2 RP4", scenario.nextOperator("1*,4,5"));
        assertEquals(
                2,
                MissingPeer.of(scenario.cluster, Fixture.region(1, "1*,4,5")).get(0).target().id());
    }

    @Test
    void aBrokenIsolationLevelIsMendedEvenAtALowerScore() {
        Scenario scenario = scenario("1z1h1 2z1h2 3z2h3 4z2h3 5z1h4 6z1h5", "5 /zone,host !host");
        assertEquals(
                "replace-rule-misplaced-peer AL6 PL6 RP4", scenario.nextOperator("1*,2,3,4,5"));
    }

    @Test
    void aLeaderReturnsToAnyVoterThatTheRulesAllow() {
        Scenario scenario = scenario("1z1 2z1 3z2", "1 leader [z1]; 1 [z1]; 1 [z2]");
        scenario.cluster.stores().get(1).pauseLeaderIn();
        assertEquals("fix-leader-role TL3>2", scenario.nextOperator("1,2,3*"));
        scenario.cluster.stores().get(2).pauseLeaderIn();
        assertEquals("none", scenario.nextOperator("1,2,3*"));
    }

    @Test
    void theOnlyReplicaIsDrainedPastAnEvictedStore() {
        Scenario scenario = scenario("1/removing 2 3:5", "1");
        scenario.cluster.stores().get(2).pauseLeaderIn();
        assertEquals(
                "replace-rule-offline-peer HIGH AL3 PL3 TL1>3 RP1", scenario.nextOperator("1*"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1z1/away 2z2 3z2 4z3 5z3 | 3; 1 learner [z3] | 2*,3,4,1Ldp | AL5
                    1z1 2z2 3z2 4z3          | 3; 1 learner [z3] | 2*,3,4,1Lp  | none
                    1z1/removing 2z2 3z2 4z3 | 3; 1 learner [z3] | 2*,3,4,1L   | RP1
                    1z1/down 2z2 3z2 4z3     | 3; 1 learner [z3] | 2*,1dp,4,3L | PL3 RP1
                    1z1 2z1/down 3z2 4z1     | 3 /zone !zone     | 1*,2dp,3,4L | PL4 RP2
                    1z1 2z1/removing 3z2 4z1 | 3 /zone !zone     | 1*,2,3,4    | RP2
                    1z2/away 2z3 3z3 4z3/removing | 3 /zone      | 3*,1dp,4,2  | none
                    """)
    void noRepairReliesOnAFailingPeerOrGivesUpALiveVoter(
            String stores, String rules, String peers, String steps) {
        String next = scenario(stores, rules).nextOperator(peers);
        assertEquals(steps, next.replaceFirst("^[a-z-]+ (HIGH )?", ""));
    }

    @Test
    void aLeavingLeaderStaysUntilALearnerCanSucceedIt() {
        Scenario scenario =
                scenario(
                        "1z1 2z2 3z1 4z2t1 5z2t1/removing",
                        "1 leader [t1]; 2 follower; 1 learner [z2]");
        assertEquals("add-rule-peer HIGH AL1 PL1", scenario.nextOperator("2,3,4L,5*"));
        assertEquals("fix-peer-role PL4 TL5>4", scenario.nextOperator("1,2,3,4L,5*"));
    }

    @Test
    void aLeaderLeavesTheStoreOfAWitness() {
        Scenario scenario = scenario("1z1 2z2 3z3", "2 [z1+z2]; 1 witness [z3]");
        assertEquals(
                "fix-follower-role TL3>1",
                scenario.with(Setting.ENABLE_WITNESS, true).nextOperator("1,2,3*"));
    }
}
