package org.pdtoolkit.placement.tso.local;

import java.util.List;

/**
 * The persisted state of a datacentre.
 *
 * @param members ids of its members, ascending
 * @param suffix its timestamp suffix, or 0 until the PD leader assigns one
 * @param holder the member that holds the allocator's leader key, or 0
 * @param holderRevision create revision of that key, which identifies the holder's period of
 *     leadership
 * @param next the only member that may take over the allocator, or 0 for any
 * @param windowEndNanos the persisted upper bound of the allocator's timestamps, or 0 if there is
 *     none
 */
record Datacentre(
        String name,
        List<Long> members,
        int suffix,
        long holder,
        long holderRevision,
        long next,
        long windowEndNanos) {

    /** Returns a copy with the given members. */
    Datacentre withMembers(List<Long> others) {
        return new Datacentre(name, others, suffix, holder, holderRevision, next, windowEndNanos);
    }

    boolean held() {
        return holderRevision != 0;
    }
}
