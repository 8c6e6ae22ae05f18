package org.pdtoolkit.tests.process;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** All members with one backend. */
@Tag("long")
class FileClusterProcessTest extends ClusterProcessTest {
    @Override
    List<String> storages() {
        return List.of("file", "file", "file");
    }
}
