package org.pdtoolkit.raft;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * One entry of the replicated log.
 *
 * @param term the term in which a leader appended the entry; 0 in a proposal
 * @param index the position in the log, starting at 1; 0 in a proposal
 * @param data the payload; not copied and never modified
 */
public record Entry(long term, long index, EntryType type, byte[] data) {
    private static final byte[] NO_DATA = {};

    public Entry {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(data, "data");
    }

    /** Returns a normal entry without a term and index, which the leader assigns. */
    public static Entry proposal(byte[] data) {
        return new Entry(0, 0, EntryType.NORMAL, data);
    }

    static Entry emptyProposal() {
        return proposal(NO_DATA);
    }

    Entry at(long newTerm, long newIndex) {
        return new Entry(newTerm, newIndex, type, data);
    }

    /**
     * Returns the size of the entry's protobuf encoding, in which unset fields take no space. All
     * size limits use this measure, except those on payload bytes.
     */
    public int encodedSize() {
        int size = type == EntryType.NORMAL ? 0 : 2;
        size += 1 + varintSize(term) + 1 + varintSize(index);
        if (data.length > 0) {
            size += 1 + varintSize(data.length) + data.length;
        }
        return size;
    }

    private static int varintSize(long value) {
        return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Returns the total {@link #encodedSize} of the entries. */
    static long encodedSize(List<Entry> entries) {
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).encodedSize();
        }
        return size;
    }

    /** Returns the total data length of the entries. */
    static long payloadSize(List<Entry> entries) {
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).data.length;
        }
        return size;
    }

    /**
     * Returns the longest prefix of at most {@code bytesMax} encoded bytes, but at least one entry.
     */
    static List<Entry> limit(List<Entry> entries, long bytesMax) {
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += entries.get(i).encodedSize();
            if (size > bytesMax && i > 0) {
                return List.copyOf(entries.subList(0, i));
            }
        }
        return entries;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Entry)) {
            return false;
        }
        Entry that = (Entry) other;
        return term == that.term
                && index == that.index
                && type == that.type
                && Arrays.equals(data, that.data);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(31 * term + index) + Arrays.hashCode(data) + type.ordinal();
    }

    @Override
    public String toString() {
        return term + "/" + index + " " + type + " " + data.length + " bytes";
    }
}
