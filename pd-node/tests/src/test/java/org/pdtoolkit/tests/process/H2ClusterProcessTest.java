package org.pdtoolkit.tests.process;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Runs {@link ClusterProcessTest} with the H2 backend on all members. */
@Tag("long")
class H2ClusterProcessTest extends ClusterProcessTest {
    @Override
    List<String> storages() {
        return List.of("h2", "h2", "h2");
    }
}
