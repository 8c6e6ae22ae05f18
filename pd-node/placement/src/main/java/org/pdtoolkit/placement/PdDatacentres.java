package org.pdtoolkit.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;

/**
 * The Local TSO service. Each datacentre has an allocator on one member, which allocates timestamps
 * without contacting other members. This interface also declares the calls between members that
 * keep local and global timestamps ordered.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdDatacentres {
    /**
     * Number of low timestamp bits that identify the allocator. With 4 bits, consecutive timestamps
     * of one datacentre differ by 16.
     */
    int SUFFIX_BITS = 4;

    /** Returns whether {@code enable-local-tso} is set on this member. */
    boolean localTsoEnabled();

    /**
     * Allocates {@code count} local timestamps, {@code 1 << SUFFIX_BITS} apart. Lock-free and
     * without disk I/O.
     *
     * @return the largest allocated timestamp
     * @throws PlacementException DATACENTRE_NOT_FOUND, NOT_ALLOCATOR, TSO_EXHAUSTED,
     *     TSO_COUNT_INVALID
     */
    long allocateTimestamps(String datacentre, long count);

    /**
     * Returns the allocator leader of each known datacentre, by datacentre name. Empty if Local TSO
     * is disabled.
     */
    Map<String, Optional<Member>> allocators();

    /**
     * Returns each member's datacentre (dc-location), by member id. Empty if Local TSO is disabled.
     */
    Map<Long, String> locations();

    /**
     * Requests a transfer of a datacentre's allocator to the named member. Completes when the
     * request is persisted; the transfer happens afterwards. Fails with DATACENTRE_NOT_FOUND,
     * MEMBER_NOT_FOUND, STORE, or TXN_CONFLICT if another transfer is pending.
     */
    CompletableFuture<Void> transferAllocator(String datacentre, String memberName);

    /**
     * Result of {@link #syncMaxTimestamp}.
     *
     * @param largest upper bound of the timestamps that this member's allocators had allocated
     *     before the call
     * @param datacentres the datacentres whose allocators run on this member
     */
    record SyncResult(OptionalLong largest, List<String> datacentres) {
        public SyncResult {
            datacentres = List.copyOf(datacentres);
        }
    }

    /** Advances all allocators on this member past {@code timestamp}, like PD's SyncMaxTS. */
    CompletableFuture<SyncResult> syncMaxTimestamp(long timestamp);

    /**
     * The PD leader's response to a Local TSO allocator that registers before serving.
     *
     * @param suffix the allocator's timestamp suffix
     * @param timestamp the allocator must only allocate timestamps above this value
     */
    record Registration(int suffix, long timestamp) {}

    /**
     * Registers a datacentre's allocator with the PD leader, which then synchronizes global
     * timestamps with it. Fails with NOT_LEADER, DATACENTRE_NOT_FOUND, TOO_MANY_DATACENTRES or
     * STORE.
     */
    CompletableFuture<Registration> registerAllocator(String datacentre);
}
