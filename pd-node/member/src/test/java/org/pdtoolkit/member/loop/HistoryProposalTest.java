package org.pdtoolkit.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.raft.MemoryStorage;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;

class HistoryProposalTest {
    private static final Lineage RESTORED = Lineage.NONE.successor(Origin.RESTORE, 77);
    private static final long LEADER = 9;
    private static final long OWN_ID = 5;

    private final GroupState state = new GroupState();
    private final MemoryStorage log = new MemoryStorage();
    private HistoryProposal proposal;

    /** The log has a leader's empty entry and history entry in term 2, and another in term 4. */
    @BeforeEach
    void propose() {
        state.updateStamp(none -> HistoryStamp.of(RESTORED, 1));
        proposal = new HistoryProposal(state, log, 0);
        append(empty(2, 1), history(2, 2, OWN_ID), empty(4, 3), history(4, 4, 7));
    }

    private void append(Entry... entries) {
        proposal.onAppend(List.of(entries));
        log.append(List.of(entries));
    }

    private static Entry empty(long term, long index) {
        return new Entry(term, index, EntryType.NORMAL, new byte[0]);
    }

    private static Entry history(long term, long index, long id) {
        byte[] data = HistoryEntry.encode(RESTORED.begin(id, 0, term));
        return new Entry(term, index, EntryType.NORMAL, data);
    }

    private static HistoryStamp begun(long id, long term) {
        return HistoryStamp.of(RESTORED.begin(id, 0, term), 1);
    }

    private static Message after(long index, long term, List<Entry> entries) {
        return Message.builder(MessageType.APP)
                .from(LEADER)
                .index(index)
                .logTerm(term)
                .entries(entries)
                .build();
    }

    @Test
    void aRivalOfTheSameTermIsRefusedBeforeAndAfterARestart(@TempDir Path directory) {
        HistoryStamp running = state.stamp();
        assertFalse(running.accepts(begun(11, 2)));
        assertTrue(running.accepts(begun(OWN_ID, 2)));

        try (Storage storage = StorageChoice.of("file").open(directory);
                OrderedStore.View view = storage.ordered().view()) {
            storage.log().initialize(Bytes.EMPTY);
            storage.log()
                    .append(
                            new HardState(4, 0, 0),
                            log.entries(1, 5, Long.MAX_VALUE).stream()
                                    .map(entry ->
                                            new LogRecord(
                                                    entry.term(),
                                                    entry.index(),
                                                    0,
                                                    Bytes.wrap(entry.data())))
                                    .toList());
            HistoryReader restarted = new HistoryReader(view, 1, 1);
            restarted.follow(storage.log(), 0, 0);
            assertEquals(2, restarted.proposalIndex());
            assertEquals(running, HistoryStamp.of(RESTORED, 1).withProposal(restarted.proposal()));
        }
    }

    @Test
    void anOverwrittenProposalNoLongerCounts() {
        append(empty(5, 2));
        assertEquals(HistoryStamp.of(RESTORED, 1), state.stamp());
        append(history(5, 3, 13));
        assertEquals(13, state.stamp().proposedId());
        proposal.clear();
        assertEquals(HistoryStamp.of(RESTORED, 1), state.stamp());
    }

    /** The append follows the entry at an index and a term, and has entries of the given terms. */
    @ParameterizedTest
    @CsvSource({
        "5, 4, 4, '', 0, false",
        "11, 4, 4, '', 0, true",
        "11, 2, 3, 4, 0, true",
        "11, 4, 3, '', 0, false",
        "11, 9, 4, '', 0, false",
        "11, 1, 2, 3 3, 0, false",
        "11, 0, 0, 2 3, 0, false",
        "11, 1, 2, 3 3, 2, true"
    })
    void dropsOnlyAnAppendThatWouldKeepTheOwnProposal(
            long id, long index, long term, String terms, long committed, boolean conflict) {
        List<Entry> entries = new ArrayList<>();
        for (String word : terms.isEmpty() ? new String[0] : terms.split(" ", -1)) {
            entries.add(empty(Long.parseLong(word), index + entries.size() + 1));
        }
        state.peerStamp(LEADER, begun(id, 3));
        assertEquals(conflict, proposal.conflictsWith(after(index, term, entries), committed));
    }

    /** Raft would acknowledge the append with the commit index, and so let it commit. */
    @Test
    void aMemberWithAHistoryIgnoresALeaderThatProposesAnother() {
        state.updateStamp(old -> begun(OWN_ID, 2));
        HistoryStamp pending = HistoryStamp.of(RESTORED, 1);
        state.peerStamp(LEADER, pending.withProposal(RESTORED.begin(11, 0, 6)));
        assertTrue(proposal.conflictsWith(after(0, 0, List.of()), 4));
        state.peerStamp(LEADER, pending.withProposal(RESTORED.begin(OWN_ID, 0, 2)));
        assertFalse(proposal.conflictsWith(after(0, 0, List.of()), 4));
    }
}
