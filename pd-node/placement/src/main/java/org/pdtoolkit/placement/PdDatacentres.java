package org.pdtoolkit.placement;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;

/**
 * Timestamps of single datacentres: each has an allocator on one of the members, which answers
 * without asking the others. Also what the members ask one another to keep these timestamps and the
 * global ones in order.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}.
 */
public interface PdDatacentres {
    /** Low bits that tell the allocators apart: timestamps of a datacentre are 16 apart. */
    int SUFFIX_BITS = 4;

    /** Whether this member takes part, {@code enable-local-tso}. */
    boolean localTimestamps();

    /**
     * Gives out {@code count} timestamps of a datacentre, {@code 1 << SUFFIX_BITS} from one to the
     * next. Lock-free, touches no disk.
     *
     * @return the largest of them
     * @throws PlacementException DATACENTRE_NOT_FOUND, NOT_ALLOCATOR, TSO_EXHAUSTED,
     *     TSO_COUNT_INVALID
     */
    long allocateTimestamps(String datacentre, long count);

    /**
     * The datacentres that this member knows, by name, and which member serves each. Empty where
     * local timestamps are off.
     */
    Map<String, Optional<Member>> allocators();

    /** The datacentre of each member that has one, by member id; as {@link #allocators}. */
    Map<Long, String> locations();

    /**
     * Orders the allocator of a datacentre to the member of that name. Done when the order stands;
     * the move follows. Fails with DATACENTRE_NOT_FOUND, MEMBER_NOT_FOUND, TXN_CONFLICT while an
     * earlier order stands, or STORE.
     */
    CompletableFuture<Void> transferAllocator(String datacentre, String memberName);

    /**
     * What became of {@link #passTimestamp}.
     *
     * @param largest no timestamp that the allocators here gave out until then was larger
     * @param datacentres whose allocators are here
     */
    record Passed(OptionalLong largest, List<String> datacentres) {
        public Passed {
            datacentres = List.copyOf(datacentres);
        }
    }

    /** Makes all allocators on this member give out only timestamps larger than this one. */
    CompletableFuture<Passed> passTimestamp(long timestamp);

    /**
     * What the allocator of a datacentre has to know before it serves.
     *
     * @param suffix of its timestamps
     * @param timestamp its own have to be larger
     */
    record Introduction(int suffix, long timestamp) {}

    /**
     * Introduces the allocator of a datacentre to the PD leader, whose global timestamps respect it
     * from then on. Fails with NOT_LEADER, DATACENTRE_NOT_FOUND, TOO_MANY_DATACENTRES or STORE.
     */
    CompletableFuture<Introduction> introduceAllocator(String datacentre);
}
