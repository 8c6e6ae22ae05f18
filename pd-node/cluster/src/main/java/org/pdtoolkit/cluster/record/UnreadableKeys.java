package org.pdtoolkit.cluster.record;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;

/**
 * Tracks the KV keys whose values could not be parsed, with the error and advice on fixing it. Used
 * for GC barriers and resource groups, which are not loaded through a {@code RecordReader}.
 *
 * <p>Thread-safe.
 */
public final class UnreadableKeys {
    private final SortedMap<Bytes, String> reasons = new TreeMap<>();

    public synchronized void add(Bytes key, String reason) {
        reasons.put(key, reason);
    }

    /**
     * Removes the keys that a put or a delete has overwritten, because their unparsable values are
     * gone.
     */
    public void written(Op write) {
        remove(
                write instanceof Op.Put put
                        ? KeyRange.single(put.key())
                        : ((Op.Delete) write).range());
    }

    /** Clears the recorded errors for a key range. Call this before the range is read again. */
    public synchronized void remove(KeyRange keys) {
        if (keys.isSingle()) {
            reasons.remove(keys.key());
        } else {
            reasons.subMap(keys.key(), keys.end()).clear();
        }
    }

    public synchronized boolean contains(Bytes key) {
        return reasons.containsKey(key);
    }

    /** Returns the reasons by key, with unprintable bytes escaped. */
    public synchronized Map<String, String> reasons() {
        return reasons.entrySet().stream()
                .collect(Collectors.toMap(key -> key.getKey().toString(), Map.Entry::getValue));
    }
}
