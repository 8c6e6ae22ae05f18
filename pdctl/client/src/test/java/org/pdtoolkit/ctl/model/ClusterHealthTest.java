package org.pdtoolkit.ctl.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;

class ClusterHealthTest {
    private static final PeerLinks UNREPORTED = new PeerLinks(Map.of());

    private static Member member(String id, Role role, String leader, long term, long index) {
        String address = role == Role.UNREACHABLE ? "" : "http://pd" + id + ".test:2379";
        return new Member(
                id,
                "pd" + id,
                List.of(),
                address,
                new Status(role, leader, term, index, index, List.of()));
    }

    private static MemberStates withQuorum(Member first) {
        return new MemberStates(
                List.of(
                        first,
                        member("2", Role.FOLLOWER, "3", 5, 2_000),
                        member("3", Role.LEADER, "3", 5, 2_000)),
                true,
                List.of(),
                List.of());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    ROLE,        LEADER, TERM, LINKED, PINGED, READS, STATE
                    FOLLOWER,    3,      5,    true,   false,  false, IN_CONTACT
                    LEADERLESS,  '',     5,    true,   true,   false, CUT_OFF
                    LEARNER,     '',     5,    true,   true,   false, CUT_OFF
                    LEADER,      1,      4,    true,   true,   false, CUT_OFF
                    FOLLOWER,    2,      4,    true,   true,   true,  IN_CONTACT
                    FOLLOWER,    3,      5,    false,  true,   false, CUT_OFF
                    FOLLOWER,    3,      5,    false,  true,   true,  IN_CONTACT
                    UNREACHABLE, '',     0,    true,   true,   false, PINGED
                    UNREACHABLE, '',     0,    false,  true,   false, CUT_OFF
                    UNREACHABLE, '',     0,    false,  false,  false, SILENT
                    """)
    void oneMemberBesideAQuorum(
            Role role,
            String leader,
            long term,
            boolean linked,
            boolean pinged,
            boolean reads,
            MemberStates.Contact expected) {
        ClusterHealth health =
                ClusterHealth.of(
                        withQuorum(member("1", role, leader, term, 2_000)),
                        linked ? UNREPORTED : new PeerLinks(Map.of("3", Set.of("2"))),
                        pinged ? Set.of("1") : Set.of(),
                        member -> reads);
        assertEquals(expected, health.members().get(0).contact());
        assertTrue(health.hasQuorum());
        assertEquals("pd3.test", health.endpoints().get(0).host());
    }

    @Test
    void membersThatOnlyRespondAreNoQuorum() {
        MemberStates states =
                new MemberStates(
                        List.of(
                                member("1", Role.LEADERLESS, "", 5, 9),
                                member("2", Role.UNCONFIRMED, "2", 5, 9),
                                member("3", Role.UNREACHABLE, "", 0, 0)));
        ClusterHealth health = ClusterHealth.of(states, UNREPORTED, Set.of("3"), member -> false);
        assertEquals(Set.of("1", "2", "3"), health.unhealthyIds());
        assertTrue(health.majorityResponds());
        assertFalse(health.hasQuorum());
    }

    @Test
    void aMemberNeedsLinksToAMajorityToLead() {
        ClusterHealth health =
                ClusterHealth.of(
                        withQuorum(member("1", Role.FOLLOWER, "3", 5, 2_000)),
                        new PeerLinks(Map.of("1", Set.of())),
                        Set.of(),
                        member -> true);
        assertEquals(
                List.of(false, true, true),
                health.members().stream().map(health::reachesQuorum).toList());
    }

    @Test
    void aFollowerThatLagsIsNamed() {
        ClusterHealth health =
                ClusterHealth.of(
                        withQuorum(member("1", Role.FOLLOWER, "3", 5, 500)),
                        UNREPORTED,
                        Set.of(),
                        member -> false);
        assertEquals("1500 entries behind", health.members().get(0).problem());
    }
}
