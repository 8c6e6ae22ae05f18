package org.pdtoolkit.member.group;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.History.Origin;
import org.pdtoolkit.storage.Space;

/**
 * The stored record of a {@link History}. It is replicated state, so snapshots, backups and exports
 * carry it.
 *
 * <pre>
 *  version (1) origin (1) id (8) started (8) term (8) source (8) count (1) ancestors (8 each)
 * </pre>
 *
 * @param ancestors the earlier histories of the data, the predecessor first
 * @param term the Raft term of the leader that chose the id, or 0
 * @param source for a restore, the checksum of the restored data; for a forced history, the index
 *     of its log entry; otherwise 0
 */
public record Lineage(
        long id, Origin origin, long startedMillis, List<Long> ancestors, long term, long source) {
    /** The record's key in {@link Space#META}. It sorts after all other keys. */
    public static final Bytes KEY = Bytes.utf8("~history");

    /**
     * The key in {@link Space#META} with which a restore asks the first leader to skip revisions.
     * The start of the history deletes it.
     */
    public static final Bytes SKIP_REVISIONS = Bytes.utf8("~first-leader-skips-revisions");

    /** The lineage of a member without data. */
    public static final Lineage NONE = new Lineage(0, Origin.BOOTSTRAP, 0, List.of(), 0, 0);

    private static final byte VERSION = 1;
    private static final int ANCESTORS_MAX = 16;

    public Lineage {
        ancestors = List.copyOf(ancestors);
    }

    /**
     * Returns the lineage of data that has no record because release 0.3.0 or earlier wrote it.
     * Each member derives the same value without asking the others.
     *
     * @param pdClusterId PD's cluster id, which has the time of its bootstrap, or 0 if there is
     *     none
     */
    public static Lineage upgraded(long raftClusterId, long pdClusterId) {
        long id = new SplittableRandom(raftClusterId ^ pdClusterId).nextLong() | 1;
        long started = (pdClusterId >>> Integer.SIZE) * 1_000;
        return new Lineage(id, Origin.UPGRADE, started, List.of(), 0, 0);
    }

    public static boolean isRecord(Space space, Bytes key) {
        return space == Space.META && key.equals(KEY);
    }

    public boolean hasBegun() {
        return id != 0;
    }

    public History history() {
        return new History(id, ancestors.isEmpty() ? 0 : ancestors.get(0), origin, startedMillis);
    }

    /** Returns a lineage that has not begun and has this one as its predecessor. */
    public Lineage successor(Origin cause, long newSource) {
        List<Long> earlier =
                Stream.concat(Stream.of(id), ancestors.stream())
                        .filter(ancestor -> ancestor != 0)
                        .limit(ANCESTORS_MAX)
                        .toList();
        return new Lineage(0, cause, 0, earlier, 0, newSource);
    }

    /** Returns this lineage with an id. */
    public Lineage begin(long newId, long wallMillis, long leaderTerm) {
        return new Lineage(newId, origin, wallMillis, ancestors, leaderTerm, source);
    }

    public Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(3 + (4 + ancestors.size()) * Long.BYTES);
        out.put(VERSION).put((byte) origin.ordinal());
        out.putLong(id).putLong(startedMillis).putLong(term).putLong(source);
        out.put((byte) ancestors.size());
        ancestors.forEach(out::putLong);
        return Bytes.wrap(out.array());
    }

    /**
     * Decodes a record. Ignores trailing bytes, so that a later release can add fields.
     *
     * @throws IllegalArgumentException if the record is malformed or has an unknown version
     */
    public static Lineage decode(Bytes bytes) {
        ByteBuffer in = bytes.asByteBuffer();
        try {
            int version = in.get();
            int origin = Byte.toUnsignedInt(in.get());
            if (version != VERSION || origin >= Origin.values().length) {
                throw new IllegalArgumentException(
                        "unsupported history record: version " + version + ", origin " + origin);
            }
            long id = in.getLong();
            long started = in.getLong();
            long term = in.getLong();
            long source = in.getLong();
            List<Long> ancestors = new ArrayList<>();
            for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
                ancestors.add(in.getLong());
            }
            return new Lineage(id, Origin.values()[origin], started, ancestors, term, source);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the history record is truncated", e);
        }
    }
}
