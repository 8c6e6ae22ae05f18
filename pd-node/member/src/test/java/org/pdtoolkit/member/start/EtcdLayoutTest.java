package org.pdtoolkit.member.start;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.storage.support.StorageFormat;

class EtcdLayoutTest {
    private static final String FIRST_SEGMENT = "member/wal/0000000000000000-0000000000000000.wal";

    @TempDir Path directory;

    private Path write(String file) throws IOException {
        Path path = directory.resolve(file);
        Files.createDirectories(path.getParent());
        return Files.writeString(path, "theirs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member/snap/db",
                FIRST_SEGMENT,
                "member/wal/0000000000000007-00000000000a1b2c.wal",
                "region-meta/CURRENT",
                "hot-region/CURRENT"
            })
    void anyFileOfPdOrEtcdIsRefused(String file) throws IOException {
        write(file);
        String message =
                assertThrows(NodeStartException.class, () -> EtcdLayout.refuseForeign(directory))
                        .getMessage();
        assertTrue(message.contains("data directory of pd-server or etcd"), message);
    }

    @Test
    void thePlaceholderOfAMigrationIsRefused() throws IOException {
        write("MIGRATION");
        String message =
                assertThrows(NodeStartException.class, () -> EtcdLayout.refuseForeign(directory))
                        .getMessage();
        assertTrue(message.contains("pdctl migrate plan"), message);
    }

    @Test
    void aDirectoryThatIsMissingOrHoldsOnlyTheMarkerPasses() throws IOException {
        EtcdLayout.refuseForeign(directory.resolve("missing"));
        Files.createDirectory(directory.resolve("lost+found"));
        EtcdLayout.mark(directory);
        assertTrue(Files.readString(directory.resolve(FIRST_SEGMENT)).contains("pd-node"));
        EtcdLayout.refuseForeign(directory);
    }

    /**
     * An older pd-node may have bootstrapped in a data directory of PD. That directory must still
     * open, and PD's files must not be overwritten.
     */
    @Test
    void aFormattedDirectoryOpensAndKeepsARealSegment() throws IOException {
        new StorageFormat("file", 2).write(directory);
        write("member/snap/db");
        Path segment = write(FIRST_SEGMENT);
        EtcdLayout.refuseForeign(directory);
        EtcdLayout.mark(directory);
        assertEquals("theirs", Files.readString(segment));
    }

    /** etcd creates the directory member/snap before it opens or repairs anything. */
    @Test
    void aDirectoryOfAnEarlierReleaseGetsAFileInPlaceOfEtcdsFirstDirectory() throws IOException {
        EtcdLayout.mark(directory);
        Files.delete(directory.resolve("member/snap"));
        EtcdLayout.mark(directory);
        assertTrue(Files.readString(directory.resolve("member/snap")).contains("pd-node"));
        EtcdLayout.refuseForeign(directory);
    }

    @Test
    void theLeftoversOfAStartOfPdServerAreCleanedUp() throws IOException {
        EtcdLayout.mark(directory);
        Files.delete(directory.resolve("member/snap"));
        Path segment = directory.resolve(FIRST_SEGMENT);
        Files.move(segment, directory.resolve(FIRST_SEGMENT + ".broken"));
        Files.createFile(segment);
        write("member/wal/0.tmp");
        write("member/snap/db");

        EtcdLayout.mark(directory);
        assertEquals(1, segment.getParent().toFile().list().length);
        assertTrue(Files.isRegularFile(directory.resolve("member/snap")));
        EtcdLayout.refuseForeign(directory);
    }

    @Test
    void aRealSegmentThatEtcdHasRepairedIsKept() throws IOException {
        Path copy = write(FIRST_SEGMENT + ".broken");
        Path database = write("member/snap/db");
        Files.createFile(directory.resolve(FIRST_SEGMENT));
        EtcdLayout.mark(directory);
        assertTrue(Files.exists(copy) && Files.exists(database));
    }
}
