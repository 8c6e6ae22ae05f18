package org.pdtoolkit.placement.keys;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;

/**
 * Every key that the placement layer writes, in PD's layout.
 *
 * <p>Thread: safe, immutable.
 */
public final class KeyPath {
    /** Key of the cluster id, a big-endian u64. The id is part of the prefix of all other keys. */
    public static final Bytes CLUSTER_ID = Bytes.utf8("/pd/cluster_id");

    private final String root;

    /**
     * @param clusterId the unsigned cluster id
     */
    public KeyPath(long clusterId) {
        root = "/pd/" + Long.toUnsignedString(clusterId) + '/';
    }

    /** Returns the key for a path below {@code /pd/<cluster id>/}. */
    public Bytes of(String path) {
        return Bytes.utf8(root + path);
    }

    /** Returns the key without the prefix {@code /pd/<cluster id>/}. */
    public String path(Bytes key) {
        return key.toUtf8().substring(root.length());
    }

    /** Returns the leader key. It holds the leader's pdpb.Member and is attached to its lease. */
    public Bytes leader() {
        return of("leader");
    }

    /** Returns the key for the end of the timestamp window, a u64 in Unix nanoseconds. */
    public Bytes timestamp() {
        return of("timestamp");
    }

    /** Returns the key for the last reserved id, a u64. */
    public Bytes allocId() {
        return of("alloc_id");
    }

    /** Returns the prefix of the per-member keys. */
    public Bytes members() {
        return of("member/");
    }

    public Bytes deployPath(long memberId) {
        return member(memberId, "deploy_path");
    }

    public Bytes gitHash(long memberId) {
        return member(memberId, "git_hash");
    }

    public Bytes binaryVersion(long memberId) {
        return member(memberId, "binary_version");
    }

    /** Returns the key for a member's leader priority, a decimal string. */
    public Bytes leaderPriority(long memberId) {
        return member(memberId, "leader_priority");
    }

    /** Returns the prefix of the dc-location keys, one per member with Local TSO enabled. */
    public Bytes dcLocations() {
        return of("dc-location/");
    }

    /** Returns the key for the name of a member's datacentre. */
    public Bytes dcLocation(long memberId) {
        return of("dc-location/" + Long.toUnsignedString(memberId));
    }

    /** Returns the common prefix of the Local TSO suffix and allocator keys. */
    public Bytes localTso() {
        return of("lt");
    }

    /**
     * Returns the prefix of the keys for each datacentre's decimal suffix. They are never deleted.
     */
    public Bytes suffixes() {
        return of("lts/");
    }

    public Bytes suffix(String dc) {
        return of("lts/" + dc);
    }

    /** Returns the leader key of a Local TSO allocator. It holds a pdpb.Member and has a lease. */
    public Bytes allocator(String dc) {
        return of("lta/" + dc);
    }

    /**
     * Returns the key for the end of a datacentre's timestamp window, a u64 in Unix nanoseconds.
     */
    public Bytes allocatorTimestamp(String dc) {
        return of("lta/" + dc + "/timestamp");
    }

    /** Returns the leased key for the decimal id of the only member that may campaign next. */
    public Bytes nextAllocator(String dc) {
        return of("lta/" + dc + "/next-leader");
    }

    /** Returns the prefix of the election records, which are keyed by the leader key's revision. */
    public Bytes elections() {
        return of("elections/");
    }

    public Bytes election(long leaderRevision) {
        return of(String.format("elections/%020d", leaderRevision));
    }

    /**
     * Returns the key for the target and reason of a leader transfer. It sorts after all elections.
     */
    public Bytes handOver() {
        return of("elections/order");
    }

    /** Returns the key of the metapb.Cluster, which exists once the cluster is bootstrapped. */
    public Bytes cluster() {
        return of(Records.CLUSTER);
    }

    /** Returns the key for the bootstrap time, a u64 in Unix nanoseconds. */
    public Bytes bootstrapTime() {
        return of("raft/status/raft_bootstrap_time");
    }

    /** Returns the key of a metapb.Store. */
    public Bytes store(long storeId) {
        return of(Records.store(storeId));
    }

    /** Returns the key of a metapb.Region. */
    public Bytes region(long regionId) {
        return of("raft/r/" + Records.padded(regionId));
    }

    /**
     * Returns the fence key, an empty key that is rewritten after each record write with an unknown
     * outcome.
     */
    public Bytes recordFence() {
        return of("record_writer/fence");
    }

    /** Returns the prefix of the journal, which stages a change too large for one transaction. */
    public Bytes journal() {
        return of("record_writer/journal/");
    }

    public Bytes journalBatch(int number) {
        return of("record_writer/journal/" + Records.padded(number));
    }

    /** Returns the commit key, an empty key that exists once all batches are in the journal. */
    public Bytes journalCommit() {
        return of("record_writer/journal/commit");
    }

    private Bytes member(long memberId, String leaf) {
        return of("member/" + Long.toUnsignedString(memberId) + '/' + leaf);
    }
}
