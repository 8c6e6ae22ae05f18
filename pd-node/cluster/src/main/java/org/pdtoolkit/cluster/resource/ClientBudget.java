package org.pdtoolkit.cluster.resource;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the per-client state of all groups together. Clients choose their own ids, so without a
 * bound one connection could fill the heap.
 *
 * <p>Thread: safe.
 */
final class ClientBudget {
    /** Every token request redistributes the group's rate among this many clients at most. */
    static final int GROUP_CLIENTS_MAX = 1_024;

    /** A client takes about 256 bytes, and all of them may take a sixteenth of the heap. */
    private static final long HEAP_BYTES_PER_CLIENT = 256 * 16;

    private final long clientsMax;
    private final AtomicLong clients = new AtomicLong();

    ClientBudget(long clientsMax) {
        this.clientsMax = clientsMax;
    }

    static ClientBudget ofHeap() {
        return new ClientBudget(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CLIENT);
    }

    /**
     * Counts a group's new client.
     *
     * @param groupClients including the new one; a group's first client is always admitted
     * @return false if the group must evict another client instead
     */
    boolean admit(int groupClients) {
        if (groupClients > 1 && (groupClients > GROUP_CLIENTS_MAX || clients.get() >= clientsMax)) {
            return false;
        }
        clients.incrementAndGet();
        return true;
    }

    /** Sets the count after silent clients have expired. */
    void recount(long remaining) {
        clients.set(remaining);
    }
}
