package org.pdtoolkit.schedule.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Command.PeerChange;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

class HazardsTest {
    private final Cluster cluster = Fixture.cluster();

    /**
     * Parses changes: {@code +2} makes the peer on store 2 a voter, {@code -2} makes it a learner,
     * and {@code x2} removes it.
     */
    private static Command.Action changes(String text) {
        List<PeerChange> changes = new ArrayList<>();
        for (String change : text.split(" ")) {
            if (!change.equals("LEAVE")) {
                long store = Long.parseLong(change.substring(1));
                PeerChange.Kind kind =
                        switch (change.charAt(0)) {
                            case '+' -> PeerChange.Kind.ADD_NODE;
                            case '-' -> PeerChange.Kind.ADD_LEARNER_NODE;
                            default -> PeerChange.Kind.REMOVE_NODE;
                        };
                changes.add(new PeerChange(kind, Peer.voter(store, store)));
            }
        }
        return new Command.ChangePeers(changes);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    REGION        | CHANGES | VOTERS_MIN | HAZARD
                    {1*,2,3}      | x3      | 2          | -
                    {1*,2,3}      | x3      | 3          | LOSES_REPLICA
                    {1*,2,3}      | -3      | 3          | LOSES_REPLICA
                    {1*,2,3,4}    | x3      | 3          | -
                    {1*,2,3,4L}   | x4      | 3          | -
                    {1*,2,3}      | x1      | 2          | LOSES_LEADER
                    {1*,2,3}      | -1      | 2          | LOSES_LEADER
                    # with other changes the leader still leads in the joint state
                    {1*,2,3,4L}   | +4 -1   | 3          | -
                    {1D*,2,3,4I}  | LEAVE   | 3          | LOSES_LEADER
                    {1D,2*,3,4I}  | LEAVE   | 3          | -
                    # the remaining voter cannot commit without the down voter
                    {1*,2,3d}     | x2      | 2          | LOSES_QUORUM
                    {1*,2,3p}     | -2      | 2          | LOSES_QUORUM
                    {1*,2,3d}     | x3      | 2          | -
                    {1*,2,3,4Ld}  | +4 -3   | 3          | -
                    {1*,2,3d,4Ld} | +4 -2   | 3          | LOSES_QUORUM
                    {1*,2,3d,4L}  | +4 -3   | 3          | -
                    # no quorum before: nothing to lose
                    {1*,2d,3d}    | x2      | 2          | -
                    # store 9 is unreachable
                    {1*,2,9}      | x2      | 2          | LOSES_QUORUM
                    # PD has not heard from store 9, but the region's quorum includes it
                    {1*,9,3d}     | x9      | 2          | LOSES_QUORUM
                    {9*,2,3p}     | -2      | 2          | LOSES_QUORUM
                    {9*,2,3d,4Ld} | +4 -2   | 3          | LOSES_QUORUM
                    {1*,9,3d}     | x3      | 2          | -
                    """)
    void detectsUnsafeCommands(String peers, String changes, int votersMin, Hazards.Hazard hazard) {
        Fixture.stores(cluster, 5);
        assertEquals(
                hazard, Hazards.of(cluster, Fixture.region(1, peers), changes(changes), votersMin));
    }

    @Test
    void withoutAnOperatorPlacementRulesSetTheMinimumVoters() {
        Fixture.stores(cluster, 5);
        Region three = Fixture.region(1, "{1*,2,3}");
        Region four = Fixture.region(1, "{1*,2,3,4}");
        assertEquals(Hazards.Hazard.LOSES_REPLICA, Hazards.of(cluster, three, changes("x3")));
        assertNull(Hazards.of(cluster, four, changes("x3")));
    }
}
