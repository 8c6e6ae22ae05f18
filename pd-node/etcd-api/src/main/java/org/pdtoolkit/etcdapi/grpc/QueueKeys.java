package org.pdtoolkit.etcdapi.grpc;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;

/**
 * The keys of an election or lock: one {@code name/lease} key per contender. The key with the
 * lowest create revision holds the lock.
 *
 * <p>etcd's client library uses the same layout, so its locks and the server's exclude each other.
 */
final class QueueKeys {
    private final Bytes prefix;

    QueueKeys(Bytes name) {
        prefix = join(name, "/");
    }

    /** Returns the key of the contender with this lease. */
    Bytes own(long lease) {
        return join(prefix, Long.toString(lease, 16));
    }

    KeyRange all() {
        return KeyRange.prefix(prefix);
    }

    /** Returns a range operation that reads the key of the current lock holder. */
    Op.Range first() {
        return oneByCreation(Op.SortOrder.ASCEND, 0);
    }

    /**
     * Returns a range operation that reads the newest contender key created at or before a
     * revision.
     *
     * @param createRevisionMax the highest create revision to include; at least 1
     */
    Op.Range lastUpTo(long createRevisionMax) {
        return oneByCreation(Op.SortOrder.DESCEND, createRevisionMax);
    }

    /** Returns a transaction that puts the caller's key if it is absent, and reads it otherwise. */
    static Op.Txn enter(Bytes own, Bytes value, long lease) {
        return new Op.Txn(
                List.of(Compare.absent(own)),
                List.of(Op.Put.of(own, value, lease)),
                List.of(Op.Range.of(own)));
    }

    /** Returns a transaction that updates the caller's key if its create revision still matches. */
    static Op.Txn proclaim(Bytes own, long createRevision, Bytes value, long lease) {
        return Op.Txn.when(
                List.of(Compare.createRevision(own, createRevision)),
                List.of(Op.Put.of(own, value, lease)));
    }

    /** Returns a transaction that deletes the caller's key if its create revision still matches. */
    static Op.Txn leave(Bytes own, long createRevision) {
        return Op.Txn.when(
                List.of(Compare.createRevision(own, createRevision)), List.of(Op.Delete.of(own)));
    }

    private Op.Range oneByCreation(Op.SortOrder order, long createRevisionMax) {
        return new Op.Range(
                all(),
                0,
                1,
                Op.SortTarget.CREATE,
                order,
                false,
                false,
                0,
                0,
                0,
                createRevisionMax,
                false);
    }

    private static Bytes join(Bytes first, String second) {
        byte[] tail = second.getBytes(StandardCharsets.UTF_8);
        byte[] joined = new byte[first.size() + tail.length];
        first.asByteBuffer().get(joined, 0, first.size());
        System.arraycopy(tail, 0, joined, first.size(), tail.length);
        return Bytes.wrap(joined);
    }
}
