package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;

/** Tests data directories whose {@code FORMAT} file names features. */
class RequiredFeatureTest {
    @TempDir private Path folder;

    private Path directory(String backend, String features) throws IOException {
        Path directory = folder.resolve("node");
        Tool.make(backend, directory, StorageCommandTest::fill);
        int version = StorageFormat.of(directory).orElseThrow().version();
        new StorageFormat(backend + features, version).write(directory);
        return directory;
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "h2"})
    void theFeaturesOfEarlierReleasesAreAccepted(String backend) throws IOException {
        Path directory = directory(backend, "--needs-gc-hold--needs-stop-marker");
        EtcdLayout.refuseForeign(directory);
        Tool.runOk("verify", directory);
        Tool.runOk("convert", directory, "--to", backend, "--output", folder.resolve("copy"));
    }

    @Test
    void aFeatureOfALaterReleaseIsRefused() throws IOException {
        Path directory = directory("file", "--needs-gc-hold--needs-later");
        assertThrows(
                StorageException.Incompatible.class, () -> EtcdLayout.refuseForeign(directory));
        Tool.Result refused = Tool.run("verify", directory);
        assertTrue(refused.err().contains("needs the feature 'later'"), refused.err());
    }
}
