package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.RequiredFeature;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;

/** Tests the data directories that an older release must refuse. */
class RequiredFeatureTest {
    @TempDir private Path folder;

    private Path directory(String backend) throws IOException {
        Path directory = folder.resolve("node");
        Tool.make(backend, directory, StorageCommandTest::fill);
        RequiredFeature.GC_HOLD.set(directory, true);
        return directory;
    }

    /**
     * Returns the backend as releases up to 0.4.0 read it. They refuse any other than their own.
     */
    private static String oldBackend(Path directory) throws IOException {
        return Files.readString(directory.resolve("FORMAT")).split(" ", -1)[1];
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void aFeatureLastsUntilADowngradeToAReleaseThatHasIt(String backend) throws IOException {
        Path copy = folder.resolve("copy");
        Tool.runOk("convert", directory(backend), "--to", backend, "--output", copy);
        Tool.runOk("verify", copy);
        Tool.Result refused = Tool.run("downgrade", copy, "--to", "0.3.0");
        assertEquals(ExitCode.FAILED.number(), refused.code(), refused.err());
        assertEquals(ExitCode.USAGE.number(), Tool.run("downgrade", copy, "--to", "old").code());
        assertEquals(backend + "--needs-gc-hold", oldBackend(copy));

        Tool.runOk("downgrade", copy, "--to", "0.4.0");
        assertEquals(backend, oldBackend(copy));
    }

    @Test
    void aFeatureOfALaterReleaseIsRefused() throws IOException {
        Path directory = directory("file");
        StorageFormat.requireFeatures(directory, List.of("gc-hold", "later"));
        assertThrows(
                StorageException.Incompatible.class, () -> EtcdLayout.refuseForeign(directory));
        Tool.Result refused = Tool.run("downgrade", directory, "--to", "0.4.0");
        assertTrue(refused.err().contains("needs the feature 'later'"), refused.err());
    }
}
