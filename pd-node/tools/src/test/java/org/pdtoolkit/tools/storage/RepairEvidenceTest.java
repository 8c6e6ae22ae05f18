package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.start.ClusterIdentity;

/** Tests which clusters may replace a directory of history 1. History 0 is unknown. */
class RepairEvidenceTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    DATA,       HISTORY, FROM, ORIGIN,    ENTRY,     ALLOWED
                    readable,   1,       0,    BOOTSTRAP, published, true
                    readable,   2,       0,    BOOTSTRAP, published, false
                    readable,   2,       1,    FORCED,    none,      true
                    readable,   3,       2,    FORCED,    none,      false
                    readable,   2,       1,    RESTORE,   unstarted, false
                    readable,   0,       0,    BOOTSTRAP, published, true
                    readable,   0,       0,    BOOTSTRAP, unstarted, false
                    readable,   0,       0,    BOOTSTRAP, none,      true
                    unreadable, 1,       0,    BOOTSTRAP, published, true
                    unreadable, 2,       0,    BOOTSTRAP, unstarted, false
                    unreadable, 2,       0,    BOOTSTRAP, none,      false
                    unreadable, 2,       1,    FORCED,    none,      true
                    empty,      2,       1,    RESTORE,   unstarted, true
                    """)
    void dataIsReplacedOnlyByItsOwnCluster(
            String data, long id, long from, History.Origin origin, String entry, boolean allowed) {
        boolean readable = data.equals("readable");
        RepairDirectory.Condition found =
                new RepairDirectory.Condition(
                        Optional.empty(),
                        Optional.of(new ClusterIdentity(9, 3)).filter(identity -> readable),
                        List.of(),
                        new History(readable ? 1 : 0, 0, History.Origin.BOOTSTRAP, 0),
                        !data.equals("empty"),
                        false);
        List<String> urls = entry.equals("published") ? List.of("http://c:1") : List.of();
        Optional<Member> listed =
                Optional.of(new Member(3, "pd3", List.of("http://p:1"), urls, false))
                        .filter(member -> !entry.equals("none"));

        Optional<String> objection =
                RepairEvidence.objection(found, new History(id, from, origin, 0), listed, false);

        assertEquals(allowed, objection.isEmpty(), objection.toString());
    }
}
