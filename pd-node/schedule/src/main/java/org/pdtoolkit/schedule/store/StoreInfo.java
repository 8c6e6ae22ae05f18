package org.pdtoolkit.schedule.store;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A store's metadata: the values it registers at startup and the state set by administrators.
 *
 * @param id the unsigned store id
 * @param labels label values by name, in the store's order
 * @param physicallyDestroyed whether the store's data is permanently lost
 * @param startSeconds the Unix time at which the store started
 * @param lastHeartbeatNanos the Unix time of the last heartbeat; 0 if there has been no heartbeat
 */
public record StoreInfo(
        long id,
        String address,
        String peerAddress,
        String statusAddress,
        String version,
        String gitHash,
        String deployPath,
        Map<String, String> labels,
        NodeState state,
        boolean physicallyDestroyed,
        long startSeconds,
        long lastHeartbeatNanos) {

    public StoreInfo {
        labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
    }

    /** Creates the metadata of a serving store with only an address and labels. */
    public static StoreInfo of(long id, String address, Map<String, String> labels) {
        return new StoreInfo(
                id, address, "", "", "", "", "", labels, NodeState.SERVING, false, 0, 0);
    }

    /**
     * Returns a label's value, or an empty string if it is not set. The name is case-insensitive.
     */
    public String label(String name) {
        String exact = labels.get(name);
        if (exact != null) {
            return exact;
        }
        for (Map.Entry<String, String> label : labels.entrySet()) {
            if (label.getKey().equalsIgnoreCase(name)) {
                return label.getValue();
            }
        }
        return "";
    }

    public StoreInfo withState(NodeState newState) {
        return new StoreInfo(
                id,
                address,
                peerAddress,
                statusAddress,
                version,
                gitHash,
                deployPath,
                labels,
                newState,
                physicallyDestroyed,
                startSeconds,
                lastHeartbeatNanos);
    }

    public StoreKind kind() {
        return StoreKind.of(this::label);
    }

    /** Returns whether this is any kind of TiFlash store. */
    public boolean tiflash() {
        return kind() != StoreKind.TIKV;
    }

    /** Like {@link #label}, for selecting stores: a store without an engine has engine=tikv. */
    public String selectorLabel(String name) {
        String value = label(name);
        return value.isEmpty() && name.equalsIgnoreCase(StoreKind.ENGINE_LABEL)
                ? StoreKind.TIKV.engine()
                : value;
    }
}
