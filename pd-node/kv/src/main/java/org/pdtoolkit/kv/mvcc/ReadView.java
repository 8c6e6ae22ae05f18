package org.pdtoolkit.kv.mvcc;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;

/**
 * One reader's consistent view of the key space.
 *
 * <p>Not thread-safe.
 */
public interface ReadView {
    /**
     * Returns the newest visible revision. In a transaction that has written, this is its new
     * revision.
     */
    long revision();

    /** Returns the oldest readable revision. */
    long compactRevision();

    KeyIndex index();

    /** Returns the value of {@code version}, which must not be a tombstone. */
    Bytes value(Version version);

    /**
     * Charges {@code bytes} against this read's response memory limit, in addition to the values
     * that were read.
     *
     * @throws org.pdtoolkit.kv.KvException ANSWER_TOO_LARGE if the limit is exceeded
     */
    default void charge(long bytes) {}

    /**
     * Returns the key-value pair for a {@code version} of {@code key}, which must not be a
     * tombstone.
     */
    default KeyValue pair(Bytes key, Version version) {
        return pair(key, version, value(version));
    }

    /** Builds a {@link KeyValue} from a key, a value and the metadata of {@code version}. */
    static KeyValue pair(Bytes key, Version version, Bytes value) {
        return new KeyValue(
                key,
                value,
                version.createRevision(),
                version.revision(),
                version.version(),
                version.lease());
    }
}
