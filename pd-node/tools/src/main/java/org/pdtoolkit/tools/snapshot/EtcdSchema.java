package org.pdtoolkit.tools.snapshot;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Permission.Access;

/**
 * The buckets and keys of etcd's database, which are the same in etcd 3.4 to 3.6. Numbers are
 * big-endian.
 *
 * <p>Source: etcd's {@code server/mvcc}, {@code server/lease} and {@code server/auth}.
 */
final class EtcdSchema {
    /** Maps a revision to an mvccpb.KeyValue, which has only its key for a deletion. */
    static final Bytes KEY = Bytes.utf8("key");

    /** Holds the two compact revisions, and Raft state that a restore replaces. */
    static final Bytes META = Bytes.utf8("meta");

    /** Maps an 8-byte lease id to a leasepb.Lease. */
    static final Bytes LEASE = Bytes.utf8("lease");

    /** Has an etcdserverpb.AlarmMember as each key, with an empty value. */
    static final Bytes ALARM = Bytes.utf8("alarm");

    /** Holds {@link #AUTH_ENABLED} and {@link #AUTH_REVISION}. */
    static final Bytes AUTH = Bytes.utf8("auth");

    /** Maps a name to an authpb.User. */
    static final Bytes USERS = Bytes.utf8("authUsers");

    /** Maps a name to an authpb.Role. */
    static final Bytes ROLES = Bytes.utf8("authRoles");

    /** Maps a member id in hex to the member as JSON. */
    static final Bytes MEMBERS = Bytes.utf8("members");

    static final Bytes MEMBERS_REMOVED = Bytes.utf8("members_removed");

    /** Holds {@link #CLUSTER_VERSION}. */
    static final Bytes CLUSTER = Bytes.utf8("cluster");

    static final Bytes SCHEDULED_COMPACT = Bytes.utf8("scheduledCompactRev");
    static final Bytes FINISHED_COMPACT = Bytes.utf8("finishedCompactRev");
    static final Bytes AUTH_ENABLED = Bytes.utf8("authEnabled");
    static final Bytes AUTH_REVISION = Bytes.utf8("authRevision");
    static final Bytes CLUSTER_VERSION = Bytes.utf8("clusterVersion");

    /** The size of a revision: main revision (8), {@link #SEPARATOR}, sub revision (8). */
    static final int REVISION_BYTES = 17;

    static final byte SEPARATOR = '_';

    /** The byte that follows the revision of a deletion. */
    static final byte TOMBSTONE = 't';

    /** The field numbers of leasepb.Lease. */
    static final int LEASE_ID_FIELD = 1;

    static final int LEASE_TTL_FIELD = 2;

    /** The permission types in the order of their numbers in authpb.Permission. */
    static final List<Access> ACCESSES = List.of(Access.READ, Access.WRITE, Access.READ_WRITE);

    private EtcdSchema() {}
}
