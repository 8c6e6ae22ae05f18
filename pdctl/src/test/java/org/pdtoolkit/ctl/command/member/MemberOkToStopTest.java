package org.pdtoolkit.ctl.command.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.MemberStopCheck;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.PeerLinks;

class MemberOkToStopTest {
    /** Creates a member from its role, or a follower that is BEHIND or in an OLD term. */
    private static MemberStates.Member member(int number, String state) {
        Role role = state.matches("BEHIND|OLD") ? Role.FOLLOWER : Role.valueOf(state);
        long commit = state.equals("BEHIND") ? 10 : 5_000;
        return new MemberStates.Member(
                Integer.toString(number),
                "pd" + number,
                List.of(),
                role == Role.UNREACHABLE ? "" : "http://pd" + number,
                new MemberStates.Status(
                        role, "1", state.equals("OLD") ? 1 : 2, commit, commit, null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    LEADER FOLLOWER FOLLOWER         | pd1     | true  | 2 of 3 voters
                    LEADER FOLLOWER FOLLOWER         | pd2 pd2 | true  | ok to stop pd2:
                    LEADER FOLLOWER FOLLOWER         | pd2 pd3 | false | 1 of 3 voters
                    LEADER                           | pd1     | false | 0 of 1 voters
                    LEADER FOLLOWER LEARNER          | pd2     | false | 1 of 2 voters
                    LEADER FOLLOWER LEARNER          | pd3     | true  | 2 of 2 voters
                    LEADER FOLLOWER UNREACHABLE      | pd2     | false | pd3: unreachable
                    LEADER FOLLOWER UNREACHABLE      | pd3     | true  | 2 of 3 voters
                    LEADER FOLLOWER UNKNOWN          | pd2     | false | pd3: state unknown
                    LEADER FOLLOWER LEADERLESS       | pd2     | false | pd3: no leader
                    LEADER FOLLOWER BEHIND           | pd2     | false | pd3: 4990 entries behind
                    LEADER FOLLOWER OLD              | pd2     | false | pd3: in another term
                    UNREACHABLE FOLLOWER FOLLOWER    | pd1     | false | pd2: lag unknown
                    LEADERLESS UNREACHABLE LEARNER   | pd3     | false | PD has no quorum now
                    LEADER FOLLOWER FOLLOWER FOLLOWER FOLLOWER | pd1 pd2 | true | a quorum needs 3
                    """)
    void countsOnlyHealthyVotersThatStay(String states, String stop, boolean safe, String phrase) {
        List<MemberStates.Member> members = new ArrayList<>();
        for (String state : states.split(" ", -1)) {
            members.add(member(members.size() + 1, state));
        }
        MemberStates cluster =
                new MemberStates(members, !states.startsWith("LEADERLESS"), List.of(), List.of());

        MemberStopCheck check =
                new MemberStopCheck(cluster, new PeerLinks(Map.of()), List.of(stop.split(" ", -1)));

        assertEquals(safe, check.safe(), check.message());
        assertTrue(check.message().contains(phrase), check.message());
    }

    @ParameterizedTest
    @CsvSource({"pd1, false", "pd2, true"})
    void aVoterThatTidbKnowsMustStay(String stop, boolean safe) {
        MemberStates grown =
                new MemberStates(
                        List.of(member(1, "LEADER"), member(2, "FOLLOWER"), member(3, "FOLLOWER")),
                        true,
                        List.of(),
                        List.of(),
                        List.of(),
                        Map.of("2", 1L, "3", 9_000L));

        MemberStopCheck check = new MemberStopCheck(grown, new PeerLinks(Map.of()), List.of(stop));

        assertEquals(safe, check.safe());
        assertEquals(!safe, check.message().contains("TiDB may not know pd2"), check.message());
    }

    @ParameterizedTest
    @CsvSource({"serving, true", "loading, true", "'', true", "stopping, false", "removed, false"})
    void aVoterThatIsOnItsWayOutDoesNotCount(String state, boolean safe) {
        MemberStates.Member plain = member(3, "FOLLOWER");
        MemberIdentity identity =
                new MemberIdentity(
                        "pd3",
                        "3",
                        "",
                        "",
                        MemberIdentity.History.UNKNOWN,
                        List.of(),
                        List.of(),
                        state,
                        "",
                        false,
                        Optional.empty(),
                        Map.of());
        MemberStates.Member third =
                new MemberStates.Member(
                        "3",
                        "pd3",
                        List.of(),
                        List.of(),
                        false,
                        plain.address(),
                        plain.status(),
                        null,
                        null,
                        identity,
                        plain.contact(),
                        null,
                        null);
        MemberStates cluster =
                new MemberStates(
                        List.of(member(1, "LEADER"), member(2, "FOLLOWER"), third),
                        true,
                        List.of(),
                        List.of());

        MemberStopCheck check =
                new MemberStopCheck(cluster, new PeerLinks(Map.of()), List.of("pd2"));

        assertEquals(safe, check.safe(), check.message());
    }

    /** A broken link {@code 23} means that member 2 reports no connection to member 3. */
    @ParameterizedTest
    @CsvSource({
        "3, 23, pd1, false",
        "3, 32, pd1, false",
        "3, 23, pd2, true",
        "3, 13, pd2, false",
        "5, 23 24 25, pd1, true",
        "5, 24 25 34 35, pd1, false",
        "5, 34, pd1 pd2, true"
    })
    void oneOfTheRemainingVotersMustReachAQuorum(
            int size, String broken, String stop, boolean safe) {
        List<MemberStates.Member> members = new ArrayList<>();
        Map<String, Set<String>> connected = new HashMap<>();
        for (int number = 1; number <= size; number++) {
            members.add(member(number, number == 1 ? "LEADER" : "FOLLOWER"));
            String id = Integer.toString(number);
            connected.put(
                    id,
                    Stream.of("1", "2", "3", "4", "5")
                            .filter(peer -> !broken.contains(id + peer))
                            .collect(Collectors.toSet()));
        }
        MemberStopCheck check =
                new MemberStopCheck(
                        new MemberStates(members, true, List.of(), List.of()),
                        new PeerLinks(connected),
                        List.of(stop.split(" ", -1)));
        assertEquals(safe, check.safe(), check.message());
    }
}
