package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Computes a region's isolation level: the highest-level location label (such as zone, rack or
 * host) at which all its replicas are in different locations.
 */
final class IsolationLevels {
    private static final String NONE = "none";

    private final List<String> keys;
    private final Map<Long, Map<String, String>> labelsOfStores = new HashMap<>();

    /**
     * Indexes the stores' labels.
     *
     * @param keys the comma-separated location labels, highest level first
     */
    IsolationLevels(String keys, List<StoreStatus> stores) {
        this.keys = keys.isEmpty() ? List.of() : List.of(keys.split(","));
        stores.forEach(store -> labelsOfStores.put(store.id(), store.info().labels()));
    }

    /**
     * Returns the highest-level location label, such as zone, for which all replicas of the region
     * have different values. Returns {@code none} if there is no such label.
     */
    String of(Region region) {
        List<Map<String, String>> stores = new ArrayList<>();
        for (Peer peer : region.peers()) {
            Map<String, String> labels = labelsOfStores.get(peer.storeId());
            if (labels != null) {
                stores.add(labels);
            }
        }
        if (stores.isEmpty()) {
            return NONE;
        }
        List<List<Map<String, String>>> together = List.of(stores);
        for (String key : keys) {
            List<List<Map<String, String>>> closer = new ArrayList<>();
            for (List<Map<String, String>> group : together) {
                closer.addAll(sharing(group, key));
            }
            if (closer.isEmpty()) {
                return key;
            }
            together = closer;
        }
        return NONE;
    }

    /**
     * Returns the groups of two or more stores that share a label value. A store without the label
     * belongs to every group.
     */
    private static List<List<Map<String, String>>> sharing(
            List<Map<String, String>> stores, String key) {
        Set<String> values = new LinkedHashSet<>();
        stores.forEach(store -> values.add(store.getOrDefault(key, "")));
        if (values.size() > 1) {
            values.remove("");
        }
        List<List<Map<String, String>>> groups = new ArrayList<>();
        for (String value : values) {
            List<Map<String, String>> group = new ArrayList<>();
            for (Map<String, String> store : stores) {
                String own = store.getOrDefault(key, "");
                if (own.isEmpty() || own.equals(value)) {
                    group.add(store);
                }
            }
            if (group.size() > 1) {
                groups.add(group);
            }
        }
        return groups;
    }
}
