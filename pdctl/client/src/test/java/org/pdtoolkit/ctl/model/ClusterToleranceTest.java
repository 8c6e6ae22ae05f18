package org.pdtoolkit.ctl.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;
import org.pdtoolkit.schedule.outage.FaultTolerance;
import org.pdtoolkit.schedule.outage.FaultTolerance.Level;
import org.pdtoolkit.schedule.store.StoreInfo;

class ClusterToleranceTest {
    /**
     * The regions survive any two domains of the level. A member is written as ZONE/RACK, with a
     * dash for no label, and is followed by L if it is a learner and by D if it is down.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
zone | a b c d e   | | survives any 2 zones
zone | a b c       | | survives any 1 zone
zone | a a b b c   | | survives any 1 zone
zone | a b c aL aL | | survives any 1 zone
zone | a A b       | zone | PD loses its quorum without zone a (pd1, pd2)
zone | a a b c     | zone | PD loses its quorum without zone a (pd1, pd2)
zone | a b cD      | zone | PD loses its quorum without zone a (pd1) or zone b (pd2)
zone | a bD cD     | | survives any 2 zones; PD's quorum is not checked: pdctl sees \
too few healthy members
zone | a b -       | | survives any 1 zone; PD members not counted, as they publish \
no zone label: pd3
rack | a/r b/r c/r | | survives any 1 rack
rack | a/r b/r -   | | survives any 1 rack; PD members not counted, as they publish \
no rack label: pd3
rack | a/r a/r c/r | rack | PD loses its quorum without rack a/r (pd1, pd2)
""")
    void countsTheVotersByTheirLabels(
            String key, String members, String limitedAt, String summary) {
        Map<Member, StoreInfo> locations = new LinkedHashMap<>();
        for (String word : members.split(" ", -1)) {
            Role role =
                    word.endsWith("L")
                            ? Role.LEARNER
                            : word.endsWith("D") ? Role.UNREACHABLE : Role.FOLLOWER;
            Map<String, String> labels = new HashMap<>();
            if (!word.equals("-")) {
                labels.put("zone", word.substring(0, 1));
                labels.put("rack", word.substring(word.indexOf('/') + 1));
            }
            add(locations, role, "h:1", labels);
        }

        assertEquals(
                new ClusterTolerance(summary, limitedAt == null ? "" : limitedAt),
                of(key, locations));
    }

    @ParameterizedTest
    @CsvSource({
        "h1 h2 h3, ''",
        "h1 h1 h2, host",
        "h1, host",
        "127.0.0.1 127.0.0.1 127.0.0.2, host",
        "127.0.0.1 127.0.0.1 127.0.0.1, ''"
    })
    void hostsComeFromTheAddresses(String hosts, String limitedAt) {
        Map<Member, StoreInfo> locations = new LinkedHashMap<>();
        for (String host : hosts.split(" ", -1)) {
            add(locations, Role.FOLLOWER, host + ":" + locations.size(), Map.of());
        }

        assertEquals(limitedAt, of("host", locations).limitedAt());
    }

    @Test
    void pdIsJudgedAlthoughAStoreLacksTheLabel() {
        Map<Member, StoreInfo> locations = new LinkedHashMap<>();
        for (String zone : List.of("a", "a", "b")) {
            add(locations, Role.FOLLOWER, "h:1", Map.of("zone", zone));
        }
        Level unchecked = new Level("zone", 3, 0, List.of(), List.of(4L));
        FaultTolerance regions = new FaultTolerance(1, 0, 0, 0, List.of(unchecked));

        assertEquals("zone", ClusterTolerance.of(regions, locations, List.of()).limitedAt());
    }

    private static void add(
            Map<Member, StoreInfo> locations,
            Role role,
            String address,
            Map<String, String> labels) {
        int id = locations.size() + 1;
        locations.put(
                new Member(Integer.toString(id), "pd" + id, List.of(), "", Status.of(role)),
                StoreInfo.of(id, address, labels));
    }

    private static ClusterTolerance of(String key, Map<Member, StoreInfo> locations) {
        Level level = new Level(key, 5, 2, List.of(), List.of());
        return ClusterTolerance.of(
                new FaultTolerance(1, 0, 0, 0, List.of(level)), locations, List.of());
    }
}
