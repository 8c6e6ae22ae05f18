package org.pdtoolkit.tests.process;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** All members with one backend. */
@Tag("long")
class H2ClusterProcessTest extends ClusterProcessTest {
    @Override
    List<String> storages() {
        return List.of("h2", "h2", "h2");
    }
}
