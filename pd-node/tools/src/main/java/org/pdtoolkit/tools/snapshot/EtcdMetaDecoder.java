package org.pdtoolkit.tools.snapshot;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthView;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Permission;
import org.pdtoolkit.kv.auth.AlarmTable;
import org.pdtoolkit.kv.auth.AuthState;
import org.pdtoolkit.kv.machine.KvLimits;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.tools.bbolt.BoltFormatException;
import org.pdtoolkit.tools.bbolt.BoltReader;
import org.pdtoolkit.wire.authpb.Role;
import org.pdtoolkit.wire.authpb.User;
import org.pdtoolkit.wire.etcdserverpb.AlarmMember;
import org.pdtoolkit.wire.etcdserverpb.AlarmType;

/** Decodes and validates the compact revision, leases, users, roles and alarms of etcd. */
final class EtcdMetaDecoder {
    private final TreeMap<Long, Long> leases = new TreeMap<>();
    private final TreeMap<String, AuthView.User> users = new TreeMap<>();
    private final TreeMap<String, List<Permission>> roles = new TreeMap<>();
    private final List<Alarm> alarms = new ArrayList<>();
    private long compactRevision = StoredHistory.NEVER_COMPACTED;
    private boolean authEnabled;
    private long authRevision = AuthState.INITIAL.revision();

    private EtcdMetaDecoder() {}

    static StoredMeta decode(BoltReader database) throws IOException {
        EtcdMetaDecoder found = new EtcdMetaDecoder();
        database.scan(EtcdSchema.META, found::meta);
        database.scan(EtcdSchema.LEASE, found::lease);
        database.scan(EtcdSchema.ALARM, (key, value) -> found.alarm(key));
        database.scan(EtcdSchema.AUTH, found::auth);
        database.scan(EtcdSchema.USERS, found::user);
        database.scan(EtcdSchema.ROLES, found::role);
        return new StoredMeta(
                found.compactRevision,
                found.leases,
                new AuthState(found.authEnabled, found.authRevision, found.users, found.roles),
                found.alarms);
    }

    /** A scheduled compaction counts as finished: pd-node, like etcd, resumes it at startup. */
    private void meta(Bytes key, Bytes value) throws IOException {
        if (key.equals(EtcdSchema.SCHEDULED_COMPACT) || key.equals(EtcdSchema.FINISHED_COMPACT)) {
            compactRevision = Math.max(compactRevision, EtcdHistoryDecoder.mainRevision(value));
        }
    }

    private void lease(Bytes key, Bytes value) throws IOException {
        UnknownFieldSet lease = UnknownFieldSet.parseFrom(value.toArray());
        List<Long> id = lease.getField(EtcdSchema.LEASE_ID_FIELD).getVarintList();
        List<Long> ttl = lease.getField(EtcdSchema.LEASE_TTL_FIELD).getVarintList();
        require(
                id.size() == 1
                        && key.equals(Bytes.ofLong(id.get(0)))
                        && ttl.size() == 1
                        && ttl.get(0) >= 1
                        && ttl.get(0) <= KvLimits.LEASE_TTL_SECONDS_MAX,
                "lease " + key.toHex());
        leases.put(id.get(0), ttl.get(0));
    }

    private void alarm(Bytes key) throws IOException {
        AlarmMember stored = AlarmMember.parseFrom(key.asByteBuffer());
        require(
                isKnown(stored)
                        && List.of(AlarmType.NOSPACE, AlarmType.CORRUPT)
                                .contains(stored.getAlarm()),
                "an alarm");
        Alarm alarm =
                new Alarm(stored.getMemberID(), AlarmTable.type(stored.getAlarmValue()), false);
        require(!alarms.contains(alarm), "an alarm");
        alarms.add(alarm);
    }

    private void auth(Bytes key, Bytes value) throws IOException {
        if (key.equals(EtcdSchema.AUTH_ENABLED)) {
            require(value.size() == 1 && (value.at(0) & ~1) == 0, "the auth state");
            authEnabled = value.at(0) == 1;
        } else {
            require(
                    key.equals(EtcdSchema.AUTH_REVISION)
                            && value.size() == Long.BYTES
                            && value.toLong() >= 0,
                    "the auth state");
            authRevision = value.toLong();
        }
    }

    private void user(Bytes name, Bytes value) throws IOException {
        User user = User.parseFrom(value.asByteBuffer());
        require(
                isKnown(user)
                        && isKnown(user.getOptions())
                        && user.getName().isValidUtf8()
                        && user.getName().asReadOnlyByteBuffer().equals(name.asByteBuffer())
                        && user.getPassword().isValidUtf8(),
                "user " + name);
        users.put(
                name.toUtf8(),
                new AuthView.User(
                        name.toUtf8(),
                        user.getPassword().toStringUtf8(),
                        user.getRolesList(),
                        user.getOptions().getNoPassword()));
    }

    private void role(Bytes name, Bytes value) throws IOException {
        Role role = Role.parseFrom(value.asByteBuffer());
        require(
                isKnown(role)
                        && role.getName().isValidUtf8()
                        && role.getName().asReadOnlyByteBuffer().equals(name.asByteBuffer()),
                "role " + name);
        List<Permission> permissions = new ArrayList<>();
        for (org.pdtoolkit.wire.authpb.Permission granted : role.getKeyPermissionList()) {
            int type = granted.getPermTypeValue();
            require(
                    isKnown(granted) && type >= 0 && type < EtcdSchema.ACCESSES.size(),
                    "role " + name);
            KeyRange range =
                    new KeyRange(
                            Bytes.wrap(granted.getKey().toByteArray()),
                            Bytes.wrap(granted.getRangeEnd().toByteArray()));
            permissions.add(new Permission(range, EtcdSchema.ACCESSES.get(type)));
        }
        roles.put(name.toUtf8(), permissions);
    }

    /** Returns whether the message has only known fields, so that nothing is silently dropped. */
    private static boolean isKnown(Message message) {
        return message.getUnknownFields().getSerializedSize() == 0;
    }

    private static void require(boolean valid, String subject) throws BoltFormatException {
        if (!valid) {
            throw new BoltFormatException("the record of " + subject + " is invalid");
        }
    }
}
