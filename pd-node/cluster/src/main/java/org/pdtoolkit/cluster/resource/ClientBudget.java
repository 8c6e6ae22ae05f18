package org.pdtoolkit.cluster.resource;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total number of clients that are tracked across all resource groups. Clients choose
 * their own ids, so without a bound one connection could fill the heap.
 *
 * <p>Thread-safe.
 */
final class ClientBudget {
    /**
     * Maximum clients per group. Every token request redistributes the group's rate among all of
     * its clients.
     */
    static final int GROUP_CLIENTS_MAX = 1_024;

    /**
     * The maximum heap size is divided by this value to get the client limit. A client uses about
     * 256 bytes, and all clients together may use a sixteenth of the heap.
     */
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
     * Decides whether a resource group may track one more client.
     *
     * @param groupClients the group's client count, including the new client; the first client is
     *     always admitted
     * @return false if a limit is reached, in which case the group must evict another client
     */
    boolean admit(int groupClients) {
        if (groupClients > 1 && (groupClients > GROUP_CLIENTS_MAX || clients.get() >= clientsMax)) {
            return false;
        }
        clients.incrementAndGet();
        return true;
    }

    /** Sets the total client count to the number that remain after idle clients have expired. */
    void recount(long remaining) {
        clients.set(remaining);
    }
}
