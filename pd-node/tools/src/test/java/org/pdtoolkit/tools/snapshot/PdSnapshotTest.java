package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.JsonTree;

/** Reads the snapshot of pd-server in the shared folder. */
class PdSnapshotTest {
    private static final KeyPath KEYS = new KeyPath(7723449679147399478L);
    private static final long OLD_MEMBER = 0x9f4ac5fb04ea52b5L;

    @TempDir Path directory;

    @Test
    void statusAgreesWithEtcdutl() {
        Tool.Result status =
                Tool.snapshot("status", Snapshots.shared("pd-snapshot.db"), "--format=json");
        assertEquals(
                "{\"hash\":3408145247,\"revision\":77,\"totalKey\":46,\"totalSize\":151584,"
                        + "\"version\":\"3.5.0\",\"clusterId\":\"7723449679147399478\"}",
                status.out().strip());
    }

    @Test
    void restoreKeepsTheKeysAndMovesTheLeaderPriority() throws IOException {
        Path data = directory.resolve("data");
        Tool.Result result =
                Snapshots.tryRestore(
                        Snapshots.shared("pd-snapshot.db"), data, "--initial-cluster-token=new");
        assertEquals(0, result.code(), result.err());
        assertEquals("", result.err());
        Bytes json = Bytes.wrap(Files.readAllBytes(Snapshots.shared("pd-keys.json")));
        List<?> recorded = (List<?>) ((Map<?, ?>) JsonTree.parse(json)).get("kvs");
        long member = ClusterIdentity.memberId(List.of(Snapshots.PEER_URL), "new");
        Snapshots.load(
                data,
                machine -> {
                    for (Object entry : recorded) {
                        KeyValue expected = keyValue((Map<?, ?>) entry);
                        boolean moved = expected.key().equals(KEYS.leaderPriority(OLD_MEMBER));
                        assertEquals(moved ? null : expected, get(machine, expected.key()));
                    }
                    assertEquals(
                            new KeyValue(
                                    KEYS.leaderPriority(member), Bytes.utf8("7"), 78, 78, 1, 0),
                            get(machine, KEYS.leaderPriority(member)));
                    assertEquals(78, machine.revision());
                    assertEquals(
                            List.of(Bytes.utf8("/app/leased")),
                            machine.leases().keys(5959848560391817859L));
                    assertEquals(List.of("reader"), machine.auth().roles());
                    assertTrue(machine.auth().userMap().get("bob").passwordHash().startsWith("$2"));
                });
    }

    @Test
    void theWayBackKeepsTheHistoryAndEverySetting() throws IOException {
        Snapshots snapshots = new Snapshots(directory);
        Path file = Snapshots.shared("pd-snapshot.db");
        Snapshots.Data before = Snapshots.decode(file);
        Snapshots.Data after =
                Snapshots.decode(
                        snapshots.convert(snapshots.saveDirectory(snapshots.restore(file))));
        assertEquals(before.changes, after.changes.subList(0, before.changes.size()));
        assertEquals(before.meta.encode(), after.meta.encode());
        assertEquals(settings(before), settings(after));
    }

    /** Returns the stored configuration, with an empty list in the form of Go's nil. */
    private static Object settings(Snapshots.Data data) {
        String json = Snapshots.latest(data).apply(KEYS.of(KeyPath.CONFIG)).value().toUtf8();
        return JsonTree.parse(Bytes.utf8(json.replace("[]", "null")));
    }

    private static KeyValue get(KvMachine machine, Bytes key) {
        return machine.range(Op.Range.of(key)).first();
    }

    private static KeyValue keyValue(Map<?, ?> json) {
        return new KeyValue(
                Bytes.wrap(Base64.getDecoder().decode((String) json.get("key"))),
                Bytes.wrap(Base64.getDecoder().decode((String) json.get("value"))),
                (Long) json.get("create_revision"),
                (Long) json.get("mod_revision"),
                (Long) json.get("version"),
                json.get("lease") instanceof Long lease ? lease : 0);
    }
}
