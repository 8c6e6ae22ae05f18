package org.pdtoolkit.placement;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.pcollections.TreePMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * The persisted cluster metadata, by path. A path is the key without {@code /pd/<cluster id>/}.
 * {@code KeyPath} lists the paths. Values use PD's encoding. The {@link RecordReader}s determine
 * which paths are loaded.
 *
 * <p>Immutable and thread-safe.
 */
public final class Records {
    public static final Records NONE = new Records(TreePMap.empty());

    private final TreePMap<String, Bytes> values;

    private Records(TreePMap<String, Bytes> values) {
        this.values = values;
    }

    public static Records of(Map<String, Bytes> values) {
        return new Records(TreePMap.from(values));
    }

    /** Returns the value at the path, or null if there is none. */
    public Bytes get(String path) {
        return values.get(path);
    }

    public Set<String> paths() {
        return values.keySet();
    }

    /** Returns the records whose path starts with {@code prefix}, sorted by path. */
    public SortedMap<String, Bytes> under(String prefix) {
        return values.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    /** Returns these records after the writes of a {@link Change}, in O(log n) per write. */
    public Records with(Map<String, Optional<Bytes>> writes) {
        TreePMap<String, Bytes> changed = values;
        for (Map.Entry<String, Optional<Bytes>> write : writes.entrySet()) {
            changed =
                    write.getValue().isPresent()
                            ? changed.plus(write.getKey(), write.getValue().get())
                            : changed.minus(write.getKey());
        }
        return new Records(changed);
    }
}
