package org.pdtoolkit.server.start.discovery;

import java.util.List;
import java.util.Optional;

/**
 * A discovery service in which the initial members of a cluster register and find each other. Not
 * thread-safe; every call may block.
 *
 * <p>A call throws {@link RegistryUnavailableException} if it may be retried, and {@link
 * org.pdtoolkit.member.start.NodeStartException} if a retry would not help.
 */
interface Registry extends AutoCloseable {

    /**
     * The registration of one member.
     *
     * @param id the member ID in lower-case hexadecimal
     * @param text {@code name=url[,name=url...]}
     */
    record Entry(String id, String text) {}

    /**
     * All registered members.
     *
     * @param index the registry's revision (etcd v3) or index (etcd v2) at the time of the read
     * @param entries the members in order of registration
     */
    record Listing(long index, List<Entry> entries) {}

    /** Returns the expected cluster size as an unparsed string, or empty if it is not set. */
    Optional<String> size() throws RegistryUnavailableException;

    Listing list() throws RegistryUnavailableException;

    /**
     * Adds an entry unless its ID is already registered. The caller checks the outcome with {@link
     * #list}.
     */
    void register(Entry entry) throws RegistryUnavailableException;

    /** Blocks until the registry may have changed after {@code index}. */
    void awaitChange(long index) throws RegistryUnavailableException;

    @Override
    void close();
}
