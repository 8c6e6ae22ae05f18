package org.pdtoolkit.kv;

import org.pdtoolkit.bytes.Bytes;

/**
 * A key or key range in etcd's notation.
 *
 * @param key the first key
 * @param end empty for a single key; one zero byte for all keys from {@code key} on; otherwise the
 *     exclusive end
 */
public record KeyRange(Bytes key, Bytes end) {
    /** The range end that means "unbounded". */
    public static final Bytes OPEN_END = Bytes.wrap(new byte[] {0});

    public static KeyRange single(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    public static KeyRange prefix(Bytes prefix) {
        Bytes end = prefix.prefixEnd();
        return new KeyRange(prefix.isEmpty() ? OPEN_END : prefix, end.isEmpty() ? OPEN_END : end);
    }

    public boolean isSingle() {
        return end.isEmpty();
    }

    public boolean isOpenEnded() {
        return end.equals(OPEN_END);
    }

    /** Returns whether the range is empty, that is, its end is not after its first key. */
    public boolean isEmpty() {
        return !isSingle() && !isOpenEnded() && key.compareTo(end) >= 0;
    }

    public boolean contains(Bytes candidate) {
        if (isSingle()) {
            return candidate.equals(key);
        }
        return candidate.compareTo(key) >= 0 && (isOpenEnded() || candidate.compareTo(end) < 0);
    }
}
