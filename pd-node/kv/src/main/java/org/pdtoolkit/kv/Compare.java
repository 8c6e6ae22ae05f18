package org.pdtoolkit.kv;

import org.pdtoolkit.bytes.Bytes;

/**
 * One condition of a transaction. For a missing key, the version, create revision, mod revision and
 * lease are 0, and a VALUE comparison is false. For a range, the condition must hold for every key.
 *
 * @param number the right-hand side unless the target is VALUE
 * @param value the right-hand side if the target is VALUE
 */
public record Compare(KeyRange range, Target target, Relation relation, long number, Bytes value) {
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE
    }

    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    public static Compare absent(Bytes key) {
        return createRevision(key, 0);
    }

    public static Compare createRevision(Bytes key, long revision) {
        return new Compare(
                KeyRange.single(key), Target.CREATE, Relation.EQUAL, revision, Bytes.EMPTY);
    }

    public static Compare modRevision(Bytes key, long revision) {
        return new Compare(KeyRange.single(key), Target.MOD, Relation.EQUAL, revision, Bytes.EMPTY);
    }

    public static Compare valueEquals(Bytes key, Bytes value) {
        return new Compare(KeyRange.single(key), Target.VALUE, Relation.EQUAL, 0, value);
    }
}
