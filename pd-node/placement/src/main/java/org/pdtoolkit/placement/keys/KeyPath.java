package org.pdtoolkit.placement.keys;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Records;

/**
 * Every key that the placement layer writes, in PD's layout.
 *
 * <p>Thread: safe, immutable.
 */
public final class KeyPath {
    /** u64 big endian; decides the prefix of all other keys. */
    public static final Bytes CLUSTER_ID = Bytes.utf8("/pd/cluster_id");

    private final String root;

    /**
     * @param clusterId unsigned
     */
    public KeyPath(long clusterId) {
        root = "/pd/" + Long.toUnsignedString(clusterId) + '/';
    }

    /** The key of a path below {@code /pd/<cluster id>/}. */
    public Bytes of(String path) {
        return Bytes.utf8(root + path);
    }

    /** The path of a key of this cluster. */
    public String path(Bytes key) {
        return key.toUtf8().substring(root.length());
    }

    /** pdpb.Member of the PD leader; hangs on its lease. */
    public Bytes leader() {
        return of("leader");
    }

    /** u64: unix nanoseconds, end of the timestamp window. */
    public Bytes timestamp() {
        return of("timestamp");
    }

    /** u64: last id of the reserved window. */
    public Bytes allocId() {
        return of("alloc_id");
    }

    /** Prefix of everything under the members. */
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

    /** Decimal text. */
    public Bytes leaderPriority(long memberId) {
        return member(memberId, "leader_priority");
    }

    /** Prefix: the datacentre of each member that serves local timestamps, by member id. */
    public Bytes dcLocations() {
        return of("dc-location/");
    }

    /** Name of the datacentre. */
    public Bytes dcLocation(long memberId) {
        return of("dc-location/" + Long.toUnsignedString(memberId));
    }

    /** Prefix of all below that belongs to local timestamps. */
    public Bytes localTso() {
        return of("lt");
    }

    /** Prefix: decimal suffix of each datacentre; never deleted. */
    public Bytes suffixes() {
        return of("lts/");
    }

    public Bytes suffix(String dc) {
        return of("lts/" + dc);
    }

    /** pdpb.Member of the member that serves a datacentre's timestamps; hangs on its lease. */
    public Bytes allocator(String dc) {
        return of("lta/" + dc);
    }

    /** u64: unix nanoseconds, end of the datacentre's timestamp window. */
    public Bytes allocatorTimestamp(String dc) {
        return of("lta/" + dc + "/timestamp");
    }

    /** Decimal id of the member that alone may campaign next; hangs on a lease. */
    public Bytes nextAllocator(String dc) {
        return of("lta/" + dc + "/next-leader");
    }

    /** Prefix: the last elections of a PD leader, by the revision of the leader key. */
    public Bytes elections() {
        return of("elections/");
    }

    public Bytes election(long leaderRevision) {
        return of(String.format("elections/%020d", leaderRevision));
    }

    /** Whom the last leader handed over to, and why; behind all elections. */
    public Bytes handOver() {
        return of("elections/order");
    }

    /** metapb.Cluster; its existence means bootstrapped. */
    public Bytes cluster() {
        return of(Records.CLUSTER);
    }

    /** u64: unix nanoseconds. */
    public Bytes bootstrapTime() {
        return of("raft/status/raft_bootstrap_time");
    }

    /** metapb.Store. */
    public Bytes store(long storeId) {
        return of(Records.store(storeId));
    }

    /** metapb.Region. */
    public Bytes region(long regionId) {
        return of("raft/r/" + Records.padded(regionId));
    }

    /** Empty; its mod revision changes after each write of records whose outcome is unknown. */
    public Bytes recordFence() {
        return of("record_writer/fence");
    }

    /** Prefix: a change of records that is too large for one transaction, while it is written. */
    public Bytes journal() {
        return of("record_writer/journal/");
    }

    public Bytes journalBatch(int number) {
        return of("record_writer/journal/" + Records.padded(number));
    }

    /** Empty; exists once all batches are in the journal. */
    public Bytes journalCommit() {
        return of("record_writer/journal/commit");
    }

    private Bytes member(long memberId, String leaf) {
        return of("member/" + Long.toUnsignedString(memberId) + '/' + leaf);
    }
}
