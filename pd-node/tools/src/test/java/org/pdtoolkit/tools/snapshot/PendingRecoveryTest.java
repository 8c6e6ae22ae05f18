package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tools.storage.Tool;

class PendingRecoveryTest {
    private static final KeyPath KEYS = new KeyPath(-7);

    @TempDir Path directory;

    /** A further key of the snapshot. */
    private Bytes other = KEYS.store(1);

    private Tool.Result restore(long ageHours, long id, long keyspaceId, String flags)
            throws IOException {
        long millis = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(ageHours);
        Path file =
                new Snapshots(directory)
                        .save(
                                List.of(
                                        Snapshots.put(KeyPath.CLUSTER_ID, Bytes.ofLong(-7)),
                                        Snapshots.put(KEYS.allocId(), Bytes.ofLong(id)),
                                        Snapshots.put(other, Bytes.ofLong(1)),
                                        Snapshots.put(
                                                KEYS.of(KeyPath.KEYSPACE_ALLOC_ID),
                                                Bytes.ofLong(keyspaceId)),
                                        Snapshots.put(
                                                KEYS.allocatorTimestamp("dc"),
                                                Bytes.ofLong(millis * 1_000_000))));
        List<Object> words = new ArrayList<>(List.of("restore", file, "--name=pd1"));
        words.add("--data-dir=" + directory.resolve("data"));
        words.add("--initial-cluster=pd1=" + Snapshots.PEER_URL);
        words.add("--advertise-peer-urls=" + Snapshots.PEER_URL);
        words.addAll(flags == null ? List.of() : List.of(flags.split(" ")));
        return Tool.snapshot(words.toArray());
    }

    @ParameterizedTest
    @CsvSource({
        "1, 5, , 0, -1, 0",
        "9000, 0, , 0, -1, 0",
        "1, 5, --id-margin=0, 0, -1, 0",
        "-1, 5, --timestamp-margin=4200 --id-margin=9, 9, -1, 4200",
        "9000, 5, --keyspace-id-margin=70, 0, 70, 0",
        "-1, 5, --id-margin=0 --timestamp-margin=0, , , "
    })
    void leavesTheMarginsToTheFirstLeader(
            long ageHours, long keyspaceId, String flags, Long ids, Long keyspaceIds, Long seconds)
            throws IOException {
        Tool.Result result = restore(ageHours, 1_000, keyspaceId, flags);
        assertEquals(0, result.code(), result.err());
        assertEquals(
                keyspaceIds != null && keyspaceIds == RecoveryMargins.AUTOMATIC,
                result.out().contains("ever issued minus " + keyspaceId),
                result.out());
        Snapshots.load(
                directory.resolve("data"),
                machine -> {
                    KeyValue pending =
                            machine.range(Op.Range.of(KEYS.of(KeyPath.RECOVERY_PENDING))).first();
                    assertEquals(
                            ids == null ? null : new RecoveryMargins(ids, keyspaceIds, seconds),
                            pending == null ? null : RecoveryMargins.decode(pending.value()));
                    assertEquals(ids == null ? 6 : 7, machine.revision());
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void warnsOfASnapshotWithoutStores(boolean stores) throws IOException {
        other = stores ? other : Bytes.utf8("/other");
        Tool.Result result = restore(1, 1_000, 5, null);
        assertEquals(0, result.code(), result.err());
        assertEquals(!stores, result.err().contains("the snapshot has no stores"), result.err());
    }

    @ParameterizedTest
    @CsvSource({
        "-1, 1000, 5, , give --timestamp-margin SECONDS",
        "9000, 1000, 5, , give 8388605",
        "1, 1000, 16777000, , Give --keyspace-id-margin N",
        "1, 1000, 16777000, --keyspace-id-margin=216, only 215 keyspace ids",
        "1, -4000, 5, --id-margin=5000, would overflow"
    })
    void asksForADecisionWhereNothingIsGuaranteed(
            long ageHours, long id, long keyspaceId, String flags, String advice)
            throws IOException {
        Tool.Result result = restore(ageHours, id, keyspaceId, flags);
        assertEquals(2, result.code(), result.err());
        assertTrue(result.err().contains(advice), result.err());
        assertFalse(Files.exists(directory.resolve("data")));
    }
}
