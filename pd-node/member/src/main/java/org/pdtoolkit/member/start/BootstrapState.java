package org.pdtoolkit.member.start;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.Space;

/**
 * The Raft state for bootstrapping a cluster from existing data. Each member writes it to its new
 * storage together with the data, which must be the same on all members.
 *
 * @param identity the cluster id and this member's id
 * @param hard the initial hard state
 * @param applied the position at which the log begins
 * @param memberRecords the member list, as key-value pairs for the store's {@code META} space
 */
public record BootstrapState(
        ClusterIdentity identity,
        HardState hard,
        AppliedState applied,
        SortedMap<Bytes, Bytes> memberRecords) {
    private static final long FIRST_TERM = 1;

    /**
     * Returns the state that a normal bootstrap reaches after applying one configuration entry per
     * initial member.
     *
     * @param name the member that owns the storage
     * @throws NodeStartException if {@code cluster} has no such member
     */
    public static BootstrapState of(InitialCluster cluster, String name) {
        List<Member> members = ClusterIdentity.membersOf(cluster);
        Member self =
                members.stream()
                        .filter(member -> member.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                new NodeStartException(
                                        "couldn't find local name \""
                                                + name
                                                + "\" in the initial cluster"
                                                + " configuration "
                                                + cluster.members()));
        SortedMap<Bytes, Bytes> records = new TreeMap<>();
        members.forEach(m -> records.put(Membership.key(m.id()), MemberCodec.encode(m)));
        long index = members.size();
        ConfState voters = ConfState.ofVoters(members.stream().map(Member::id).toList());
        return new BootstrapState(
                new ClusterIdentity(ClusterIdentity.clusterId(members), self.id()),
                new HardState(FIRST_TERM, 0, index),
                new AppliedState(index, FIRST_TERM, ConfStateCodec.encode(voters)),
                records);
    }

    /**
     * Returns the encoded cluster id and member id, which are stored as the first record of the
     * log.
     */
    public Bytes metadata() {
        return identity.encode();
    }

    /**
     * Returns whether the pair is a membership record, which must not be copied to another cluster.
     */
    public static boolean isMembership(Space space, Bytes key) {
        return space == Space.META && Membership.isRecord(key);
    }
}
