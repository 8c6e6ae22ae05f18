package org.pdtoolkit.tools.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Permission;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.tools.bbolt.BoltWriter;
import org.pdtoolkit.tools.bbolt.EntrySink;
import org.pdtoolkit.wire.authpb.Role;
import org.pdtoolkit.wire.authpb.User;
import org.pdtoolkit.wire.authpb.UserAddOptions;
import org.pdtoolkit.wire.etcdserverpb.AlarmMember;

/**
 * Encodes data as the buckets of etcd's database. Writes no members and no Raft state, because
 * {@code etcdutl snapshot restore} supplies them. Not thread-safe.
 */
final class EtcdEncoder implements KvSink {
    private final BoltWriter database;
    private final EntrySink history;

    EtcdEncoder(BoltWriter database) {
        this.database = database;
        this.history = database.bucket(EtcdSchema.KEY);
    }

    @Override
    public void change(KeyValue change, int sub) throws IOException {
        Bytes key = revision(change.modRevision(), sub);
        org.pdtoolkit.wire.mvccpb.KeyValue.Builder record =
                org.pdtoolkit.wire.mvccpb.KeyValue.newBuilder().setKey(wire(change.key()));
        if (change.version() == 0) {
            key = key.concat(Bytes.wrap(new byte[] {EtcdSchema.TOMBSTONE}));
        } else {
            record.setCreateRevision(change.createRevision())
                    .setModRevision(change.modRevision())
                    .setVersion(change.version())
                    .setValue(wire(change.value()))
                    .setLease(change.lease());
        }
        history.entry(key, encode(record.build()));
    }

    @Override
    public void end(StoredMeta meta) throws IOException {
        EntrySink compaction = database.bucket(EtcdSchema.META);
        if (meta.compactRevision() != StoredHistory.NEVER_COMPACTED) {
            compaction.entry(EtcdSchema.FINISHED_COMPACT, revision(meta.compactRevision(), 0));
            compaction.entry(EtcdSchema.SCHEDULED_COMPACT, revision(meta.compactRevision(), 0));
        }
        TreeMap<Bytes, Bytes> leases = new TreeMap<>();
        meta.leases().forEach((id, ttl) -> leases.put(Bytes.ofLong(id), lease(id, ttl)));
        write(EtcdSchema.LEASE, leases);
        TreeMap<Bytes, Bytes> alarms = new TreeMap<>();
        meta.alarms().forEach(alarm -> alarms.put(alarm(alarm), Bytes.EMPTY));
        write(EtcdSchema.ALARM, alarms);
        writeAuth(meta.auth());
        write(EtcdSchema.MEMBERS, Map.of());
        write(EtcdSchema.MEMBERS_REMOVED, Map.of());
        write(EtcdSchema.CLUSTER, Map.of());
    }

    private void writeAuth(AuthState auth) throws IOException {
        EntrySink state = database.bucket(EtcdSchema.AUTH);
        byte enabled = (byte) (auth.enabled() ? 1 : 0);
        state.entry(EtcdSchema.AUTH_ENABLED, Bytes.wrap(new byte[] {enabled}));
        state.entry(EtcdSchema.AUTH_REVISION, Bytes.ofLong(auth.revision()));
        TreeMap<Bytes, Bytes> users = new TreeMap<>();
        auth.userMap().forEach((name, user) -> users.put(Bytes.utf8(name), user(user)));
        write(EtcdSchema.USERS, users);
        TreeMap<Bytes, Bytes> roles = new TreeMap<>();
        auth.roleMap().forEach((name, granted) -> roles.put(Bytes.utf8(name), role(name, granted)));
        write(EtcdSchema.ROLES, roles);
    }

    private void write(Bytes name, Map<Bytes, Bytes> sorted) throws IOException {
        EntrySink bucket = database.bucket(name);
        for (Map.Entry<Bytes, Bytes> entry : sorted.entrySet()) {
            bucket.entry(entry.getKey(), entry.getValue());
        }
    }

    private static Bytes revision(long main, long sub) {
        ByteBuffer key = ByteBuffer.allocate(EtcdSchema.REVISION_BYTES);
        return Bytes.wrap(key.putLong(main).put(EtcdSchema.SEPARATOR).putLong(sub).array());
    }

    private static Bytes lease(long id, long ttlSeconds) {
        return encode(
                UnknownFieldSet.newBuilder()
                        .addField(EtcdSchema.LEASE_ID_FIELD, varint(id))
                        .addField(EtcdSchema.LEASE_TTL_FIELD, varint(ttlSeconds))
                        .build());
    }

    private static UnknownFieldSet.Field varint(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    private static Bytes alarm(Alarm alarm) {
        return encode(
                AlarmMember.newBuilder()
                        .setMemberID(alarm.memberId())
                        .setAlarmValue(alarm.type().id())
                        .build());
    }

    private static Bytes user(AuthView.User user) {
        return encode(
                User.newBuilder()
                        .setName(ByteString.copyFromUtf8(user.name()))
                        .setPassword(ByteString.copyFromUtf8(user.passwordHash()))
                        .addAllRoles(user.roles())
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(user.noPassword()))
                        .build());
    }

    private static Bytes role(String name, List<Permission> permissions) {
        Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8(name));
        for (Permission permission : permissions) {
            role.addKeyPermission(
                    org.pdtoolkit.wire.authpb.Permission.newBuilder()
                            .setPermTypeValue(EtcdSchema.ACCESSES.indexOf(permission.access()))
                            .setKey(wire(permission.range().key()))
                            .setRangeEnd(wire(permission.range().end())));
        }
        return encode(role.build());
    }

    private static ByteString wire(Bytes bytes) {
        return ByteString.copyFrom(bytes.asByteBuffer());
    }

    private static Bytes encode(MessageLite message) {
        return Bytes.wrap(message.toByteArray());
    }
}
