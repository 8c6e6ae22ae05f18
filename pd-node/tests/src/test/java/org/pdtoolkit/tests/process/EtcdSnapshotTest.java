package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.stub.BlockingClientCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.wire.authpb.Permission;
import org.pdtoolkit.wire.authpb.UserAddOptions;
import org.pdtoolkit.wire.etcdserverpb.AuthEnableRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleGetRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleGrantPermissionRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthRoleListRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserAddRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserGetRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserGrantRoleRequest;
import org.pdtoolkit.wire.etcdserverpb.AuthUserListRequest;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseLeasesRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseStatus;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseTimeToLiveResponse;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.mvccpb.Event;

/**
 * Moves a real etcd to pd-node and back, and compares all data after each move. {@code ETCD} and
 * {@code ETCDUTL} name the programs of one etcd version; for 3.4, {@code ETCDUTL} is its etcdctl.
 */
@Tag("long")
@Tag("real")
class EtcdSnapshotTest {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final long[] LEASES = {0, 0, 77, Long.MAX_VALUE - 1};

    @TempDir Path directory;
    private final Random random = new Random(28);
    private long compacted;

    @Test
    void everyKeyRevisionAndPermissionSurvivesBothMoves() throws Exception {
        String etcd = SnapshotTools.program("ETCD");
        try (SnapshotTools tools = new SnapshotTools(directory)) {
            List<String> command =
                    List.of(
                            etcd,
                            "--listen-client-urls=" + tools.clientUrl,
                            "--advertise-client-urls=" + tools.clientUrl,
                            "--listen-peer-urls=" + tools.peerUrl,
                            "--initial-advertise-peer-urls=" + tools.peerUrl,
                            "--bcrypt-cost=4");
            List<String> node = tools.pdCommand(NodeProcess.command(List.of("--etcd-only")));
            tools.start(command, tools.newPath("data"));
            createLeasesAndUsers(tools);
            State first = changeAndSave(tools, null);

            tools.start(node, tools.restoreForNode(first.file()));
            State second = changeAndSave(tools, first);

            // etcd now deletes from, rebalances and grows the trees that convert has written.
            Path data = tools.restoreForEtcd(second.file());
            tools.start(command, data);
            State third = changeAndSave(tools, second);

            // The copy is complete, because etcd commits its database when it saves a snapshot.
            tools.stop();
            Path copy = Files.copy(data.resolve("member/snap/db"), tools.newPath("copy.db"));
            tools.start(node, tools.restoreForNode(copy, "--skip-hash-check"));
            changeAndSave(tools, third);
        }
    }

    /** A snapshot, and everything that clients could read when it was saved. */
    private record State(Path file, List<Object> contents) {}

    /** Checks that the server has the expected data, changes the data, and saves a snapshot. */
    private State changeAndSave(SnapshotTools tools, State expected) throws Exception {
        String url = tools.clientUrl;
        EtcdSession.untilServed(Duration.ofMinutes(2), () -> EtcdSession.login(url, "root", "top"));
        try (EtcdSession root = EtcdSession.withToken(url, EtcdSession.login(url, "root", "top"));
                EtcdSession bob = EtcdSession.withToken(url, EtcdSession.login(url, "bob", "b"))) {
            if (expected != null) {
                List<Object> found = contents(root);
                assertEquals(expected.contents().size(), found.size());
                for (int i = 0; i < found.size(); i++) {
                    assertEquals(expected.contents().get(i), found.get(i), "item " + i);
                }
            }
            bob.kv().put(PutRequest.newBuilder().setKey(utf8("WRITE1")).build());
            PutRequest forbidden = PutRequest.newBuilder().setKey(utf8("READ1")).build();
            assertEquals(
                    "PERMISSION_DENIED etcdserver: permission denied",
                    EtcdSession.refusal(() -> bob.kv().put(forbidden)));
            compacted = write(root, 150);
            write(root, 50);
            root.kv()
                    .compact(
                            CompactionRequest.newBuilder()
                                    .setRevision(compacted)
                                    .setPhysical(true)
                                    .build());
            return new State(tools.save(root), contents(root));
        }
    }

    private static void createLeasesAndUsers(SnapshotTools tools) {
        try (EtcdSession etcd = EtcdSession.anonymous(tools.clientUrl)) {
            EtcdSession.untilServed(Duration.ofMinutes(2), () -> etcd.kv().range(everything(0)));
            for (long id : List.of(77L, Long.MAX_VALUE - 1, 5L)) {
                etcd.lease()
                        .leaseGrant(
                                LeaseGrantRequest.newBuilder()
                                        .setID(id)
                                        .setTTL(3_000 + id % 100)
                                        .build());
            }
            etcd.auth()
                    .userAdd(
                            AuthUserAddRequest.newBuilder()
                                    .setName("root")
                                    .setPassword("top")
                                    .build());
            etcd.auth()
                    .userAdd(
                            AuthUserAddRequest.newBuilder()
                                    .setName("bob")
                                    .setPassword("b")
                                    .build());
            etcd.auth()
                    .userAdd(
                            AuthUserAddRequest.newBuilder()
                                    .setName("cert")
                                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                                    .build());
            for (String role : List.of("root", "r")) {
                etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
                String user = role.equals("r") ? "bob" : "root";
                etcd.auth()
                        .userGrantRole(
                                AuthUserGrantRoleRequest.newBuilder()
                                        .setUser(user)
                                        .setRole(role)
                                        .build());
            }
            for (String type : List.of("READ", "WRITE", "READWRITE")) {
                Permission permission =
                        Permission.newBuilder()
                                .setPermType(Permission.Type.valueOf(type))
                                .setKey(utf8(type + "0"))
                                .setRangeEnd(utf8(type + "9"))
                                .build();
                etcd.auth()
                        .roleGrantPermission(
                                AuthRoleGrantPermissionRequest.newBuilder()
                                        .setName("r")
                                        .setPerm(permission)
                                        .build());
            }
            etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
        }
    }

    /** Runs transactions with small and large values and deletions; returns the last revision. */
    private long write(EtcdSession session, int transactions) {
        for (int i = 0; i < transactions; i++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            ByteString prefix = utf8("k" + random.nextInt(100) + "/");
            for (int op = random.nextInt(30); op >= 0; op--) {
                byte[] value = new byte[random.nextInt(i % 40 == 0 && op == 0 ? 1_000_000 : 300)];
                random.nextBytes(value);
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(prefix.concat(ByteString.copyFrom(new byte[] {(byte) -op})))
                        .setValue(ByteString.copyFrom(value))
                        .setLease(LEASES[random.nextInt(LEASES.length)]);
            }
            if (i % 5 == 1) {
                String gone = "k" + random.nextInt(100);
                session.kv()
                        .deleteRange(
                                DeleteRangeRequest.newBuilder()
                                        .setKey(utf8(gone + "/"))
                                        .setRangeEnd(utf8(gone + "0"))
                                        .build());
            }
            session.kv().txn(txn.build());
        }
        return session.kv().range(everything(0)).getHeader().getRevision();
    }

    private List<Object> contents(EtcdSession root) throws Exception {
        List<Object> found = new ArrayList<>();
        long revision = root.kv().range(everything(0)).getHeader().getRevision();
        found.add(revision);
        for (long at : List.of(compacted, revision)) {
            RangeResponse page;
            ByteString from = ALL;
            do {
                page = root.kv().range(everything(at).toBuilder().setKey(from).build());
                found.addAll(page.getKvsList());
                from = page.getKvs(page.getKvsCount() - 1).getKey().concat(ALL);
            } while (page.getMore());
        }
        assertEquals(
                "OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted",
                EtcdSession.refusal(() -> root.kv().range(everything(compacted - 1))));
        found.addAll(events(root, revision));
        List<LeaseStatus> leases =
                new ArrayList<>(
                        root.lease()
                                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                                .getLeasesList());
        leases.sort(Comparator.comparingLong(LeaseStatus::getID));
        for (LeaseStatus status : leases) {
            LeaseTimeToLiveResponse lease =
                    root.lease()
                            .leaseTimeToLive(
                                    LeaseTimeToLiveRequest.newBuilder()
                                            .setID(status.getID())
                                            .setKeys(true)
                                            .build());
            found.add(
                    List.of(lease.getID(), lease.getGrantedTTL(), Set.copyOf(lease.getKeysList())));
        }
        for (String user :
                root.auth().userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
            found.add(
                    user
                            + root.auth()
                                    .userGet(AuthUserGetRequest.newBuilder().setName(user).build())
                                    .getRolesList());
        }
        found.addAll(root.auth().roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList());
        found.addAll(
                root.auth()
                        .roleGet(AuthRoleGetRequest.newBuilder().setRole("r").build())
                        .getPermList());
        return found;
    }

    /** Returns every event after the compact revision. */
    private List<Event> events(EtcdSession root, long revision) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch = root.watch();
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder()
                        .setKey(ALL)
                        .setRangeEnd(ALL)
                        .setStartRevision(compacted + 1);
        watch.write(WatchRequest.newBuilder().setCreateRequest(create).build());
        List<Event> events = new ArrayList<>();
        while (events.isEmpty() || events.getLast().getKv().getModRevision() < revision) {
            events.addAll(watch.read().getEventsList());
        }
        watch.cancel("done", null);
        assertTrue(events.stream().anyMatch(event -> event.getType() == Event.EventType.DELETE));
        return events;
    }

    private static RangeRequest everything(long revision) {
        return RangeRequest.newBuilder()
                .setKey(ALL)
                .setRangeEnd(ALL)
                .setRevision(revision)
                .setLimit(100)
                .build();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
