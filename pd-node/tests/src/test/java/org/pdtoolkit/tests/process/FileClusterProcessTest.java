package org.pdtoolkit.tests.process;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs {@link ClusterProcessTest} with the file backend on all members. */
@Tag("long")
class FileClusterProcessTest extends ClusterProcessTest {
    @Override
    List<String> storages() {
        return List.of("file", "file", "file");
    }
}
