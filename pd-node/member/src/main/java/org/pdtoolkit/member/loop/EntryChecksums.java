package org.pdtoolkit.member.loop;

import java.util.List;
import java.util.zip.CRC32C;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.RaftNode;

/**
 * Computes the checksums of log entries, and caches the recent ones so that a message causes no
 * disk read. Call on the consensus thread.
 */
final class EntryChecksums {
    private static final int SLOTS = 4_096;

    /** Each initial member writes the entries of this term itself, from its own flags. */
    private static final long BOOTSTRAP_TERM = 1;

    private final RaftNode raft;
    private final long[] indexes = new long[SLOTS];
    private final long[] terms = new long[SLOTS];
    private final int[] checksums = new int[SLOTS];

    EntryChecksums(RaftNode raft) {
        this.raft = raft;
    }

    /** Returns the checksum of an entry's content, or 0 if members may disagree about it. */
    static int of(Entry entry) {
        if (entry.term() <= BOOTSTRAP_TERM) {
            return 0;
        }
        CRC32C crc = new CRC32C();
        crc.update(entry.type().ordinal());
        crc.update(entry.data());
        return (int) crc.getValue();
    }

    void onAppend(List<Entry> entries) {
        entries.forEach(this::cache);
    }

    /** Returns the checksum of the log's entry with this index and term, or 0 if it is unknown. */
    int at(long index, long term) {
        int slot = slot(index);
        if (indexes[slot] == index && terms[slot] == term) {
            return checksums[slot];
        }
        return raft.entry(index).filter(entry -> entry.term() == term).map(this::cache).orElse(0);
    }

    private int cache(Entry entry) {
        int slot = slot(entry.index());
        indexes[slot] = entry.index();
        terms[slot] = entry.term();
        checksums[slot] = of(entry);
        return checksums[slot];
    }

    private static int slot(long index) {
        return Math.floorMod(index, SLOTS);
    }
}
