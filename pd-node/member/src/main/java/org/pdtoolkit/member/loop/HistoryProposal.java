package org.pdtoolkit.member.loop;

import java.util.List;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.RaftStorage;

/**
 * Follows the log entry that would begin a pending history, and publishes it in the member's stamp.
 * Two clusters that start from the same data count the same terms and indexes, so only this entry
 * distinguishes their logs. Call on the consensus thread.
 */
final class HistoryProposal {
    private static final Logger LOG = LogManager.getLogger(HistoryProposal.class);

    private final GroupState state;
    private final RaftStorage log;

    /** The index of the entry, or 0 if the log has none. */
    private long index;

    private long loggedTerm;

    /**
     * @param index the index of the entry that the log had at the start, or 0
     */
    HistoryProposal(GroupState state, RaftStorage log, long index) {
        this.state = state;
        this.log = log;
        this.index = index;
    }

    /** Call before the entries are written or sent. They replace any at the same indexes. */
    void onAppend(List<Entry> entries) {
        if (entries.isEmpty() || !state.stamp().isPending()) {
            return;
        }
        if (index >= entries.get(0).index()) {
            clear();
        }
        for (int i = 0; index == 0 && i < entries.size(); i++) {
            Optional<Lineage> proposed = HistoryEntry.of(entries.get(i));
            if (proposed.isPresent()) {
                index = entries.get(i).index();
                state.updateStamp(stamp -> stamp.withProposal(proposed.get()));
            }
        }
    }

    /** Call when a snapshot has replaced the log. */
    void clear() {
        index = 0;
        state.updateStamp(stamp -> stamp.withProposal(Lineage.NONE));
    }

    /**
     * Returns whether Raft would keep this member's history entry under the log of a leader that
     * has another one. The current leader of the same cluster never sends such an append.
     */
    boolean conflictsWith(Message append, long committed) {
        HistoryStamp leader = state.peerStamp(append.from());
        if (leader == null || !state.stamp().hasOtherProposal(leader)) {
            return false;
        }
        boolean conflict =
                !state.stamp().isPending()
                        || index <= committed
                        || matches(append.index(), append.logTerm())
                        || append.entries().stream()
                                .anyMatch(entry -> matches(entry.index(), entry.term()));
        if (conflict && append.term() != loggedTerm) {
            loggedTerm = append.term();
            LOG.warn(
                    "ignoring a leader whose log begins another history; if this lasts, run 'pdctl"
                            + " recover': leader={} term={}",
                    Long.toHexString(append.from()),
                    append.term());
        }
        return conflict;
    }

    private boolean matches(long at, long term) {
        return at >= index && at <= log.lastIndex() && log.term(at) == term;
    }
}
