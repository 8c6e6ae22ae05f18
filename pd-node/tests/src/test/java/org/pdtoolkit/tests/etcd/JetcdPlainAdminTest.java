package org.pdtoolkit.tests.etcd;

import org.junit.jupiter.api.Tag;

/** Runs {@link JetcdAdminTest} without TLS. */
@Tag("long")
class JetcdPlainAdminTest extends JetcdAdminTest {
    @Override
    JetcdCluster.Transport transport() {
        return JetcdCluster.Transport.PLAIN;
    }
}
