package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;

/** Which members accept a peer's report that they were removed. */
class HandshakeTest {
    private static final Lineage FIRST = Lineage.NONE.begin(10, 1_000, 2);
    private static final Lineage RESTORING = FIRST.successor(Origin.RESTORE, 77);
    private static final Map<String, Lineage> DATA =
            Map.of(
                    "EMPTY",
                    Lineage.NONE,
                    "BOOTSTRAPPED",
                    FIRST,
                    "PENDING_RESTORE",
                    RESTORING,
                    "FIRST_RESTORE",
                    RESTORING.begin(20, 2_000, 2),
                    "SECOND_RESTORE",
                    RESTORING.begin(30, 3_000, 2));

    @ParameterizedTest
    @CsvSource({
        "BOOTSTRAPPED, BOOTSTRAPPED, true",
        "EMPTY, BOOTSTRAPPED, true",
        "FIRST_RESTORE, FIRST_RESTORE, true",
        "PENDING_RESTORE, FIRST_RESTORE, false",
        "PENDING_RESTORE, BOOTSTRAPPED, false",
        "SECOND_RESTORE, FIRST_RESTORE, false"
    })
    void aRemovalCountsOnlyInTheMembersOwnHistory(String own, String peers, boolean removed) {
        try (TestPeer member = new TestPeer(1, PeerTransport.Timeouts.DEFAULT, 1L, 2L)) {
            member.stamp = HistoryStamp.of(DATA.get(own), 0);
            HistoryStamp theirs = HistoryStamp.of(DATA.get(peers), 0);
            Handshake.Reply reply =
                    new Handshake.Reply(Refusal.REMOVED, false, theirs, false, EntryProof.NONE);

            assertFalse(Handshake.onReply(member, 2, "http://pd2:2380", false, reply));
            assertEquals(removed, member.ownRemoval.getCount() == 0);
            assertEquals(removed, member.foreign.isEmpty());
        }
    }
}
