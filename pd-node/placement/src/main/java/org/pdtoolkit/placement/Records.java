package org.pdtoolkit.placement;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.pcollections.TreePMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * What is stored of the cluster, by path: the key without {@code /pd/<cluster id>/}. Values are as
 * PD encodes them. {@link RecordReader}s say which paths are here.
 *
 * <p>Thread: safe, immutable.
 */
public final class Records {
    public static final Records NONE = new Records(TreePMap.empty());

    private static final int PADDED_DIGITS = 20;

    /** metapb.Cluster; its existence means bootstrapped. */
    public static final String CLUSTER = "raft";

    /** Prefix of metapb.Store by id. */
    public static final String STORES = "raft/s/";

    /** All settings, JSON. */
    public static final String CONFIG = "config";

    private final TreePMap<String, Bytes> values;

    private Records(TreePMap<String, Bytes> values) {
        this.values = values;
    }

    public static Records of(Map<String, Bytes> values) {
        return new Records(TreePMap.from(values));
    }

    /** Path of a store's record. */
    public static String store(long id) {
        return STORES + padded(id);
    }

    /** An id in 20 digits, as most paths have it. */
    public static String padded(long id) {
        String digits = Long.toUnsignedString(id);
        return "0".repeat(PADDED_DIGITS - digits.length()) + digits;
    }

    /** Null when there is none. */
    public Bytes get(String path) {
        return values.get(path);
    }

    public Set<String> paths() {
        return values.keySet();
    }

    /** Everything whose path begins with {@code prefix}, in the order of the paths. */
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
