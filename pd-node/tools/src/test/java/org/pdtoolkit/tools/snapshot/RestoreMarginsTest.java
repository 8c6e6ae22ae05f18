package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.tools.storage.OfflineException;

class RestoreMarginsTest {
    private static final RestoreMargins MARGINS = new RestoreMargins(5_000, 7);

    @TempDir Path directory;

    /**
     * Stores a value, applies {@link RestoreMargins} to its MVCC record, and returns the resulting
     * value.
     */
    private Bytes restored(RestoreMargins margins, Bytes key, Bytes value) {
        try (Storage storage = StorageChoice.of("file").open(directory)) {
            new KvMachine(storage.ordered())
                    .apply(
                            new AppliedState(1, 1, Bytes.EMPTY),
                            new Command.Write(Op.Put.of(key, value)));
            try (OrderedStore.View view = storage.ordered().view()) {
                Pair before = view.scan(Space.HISTORY, null, null).next();
                Pair after = margins.apply(key, before);
                assertEquals(StoredHistory.change(before), StoredHistory.change(after));
                return StoredHistory.value(after);
            }
        }
    }

    static Stream<Arguments> keys() {
        KeyPath keys = new KeyPath(-7);
        return Stream.of(
                Arguments.of(keys.allocId(), 5_000L),
                Arguments.of(keys.timestamp(), 7_000_000_000L),
                Arguments.of(keys.allocatorTimestamp("dc-1"), 7_000_000_000L),
                Arguments.of(keys.of("keyspaces/alloc_id"), 5_000L),
                Arguments.of(keys.bootstrapTime(), 0L),
                Arguments.of(Bytes.utf8("/app/1/alloc_id"), 0L));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void onlyTheLimitsOfIdsAndTimestampsAreRaised(Bytes key, long margin) {
        assertEquals(Bytes.ofLong(1_000 + margin), restored(MARGINS, key, Bytes.ofLong(1_000)));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1000000000, 100000",
        "7, 0, 7",
        "16777205, 1000000000, 16777210",
        "16777215, 1000000000, 16777215",
        "16777216, 1000000000, 16777216",
        "-1, 1000000000, -1"
    })
    void keyspaceIdsStayWithinThreeBytes(long last, long idMargin, long expected) {
        Bytes key = new KeyPath(1).of(KeyPath.KEYSPACE_ALLOC_ID);
        assertEquals(
                Bytes.ofLong(expected),
                restored(new RestoreMargins(idMargin, 0), key, Bytes.ofLong(last)));
    }

    @Test
    void anIdNeverWraps() {
        assertThrows(
                OfflineException.class,
                () -> restored(MARGINS, new KeyPath(1).allocId(), Bytes.ofLong(-4_000)));
    }
}
