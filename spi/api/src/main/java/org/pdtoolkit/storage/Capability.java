package org.pdtoolkit.storage;

/**
 * Optional features of a backend. The compatibility kit tests the capabilities that a backend
 * declares, and the node checks them at startup.
 */
public enum Capability {
    /**
     * Acknowledged writes survive a process exit and a power loss. A node refuses to start on a
     * backend without this capability, because Raft relies on acknowledged votes and entries being
     * durable.
     */
    DURABLE,
    /**
     * {@link Storage#regions()} persists region metadata. Without this capability, a restarted node
     * can serve a region only after a store has sent a heartbeat for it.
     */
    REGIONS
}
