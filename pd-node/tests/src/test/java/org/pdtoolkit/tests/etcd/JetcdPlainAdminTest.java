package org.pdtoolkit.tests.etcd;

import org.junit.jupiter.api.Tag;

/** Runs {@link JetcdAdminTest} without TLS. */
@Tag("long")
class JetcdPlainAdminTest extends JetcdAdminTest {
    @Override
    JetcdClients.Transport transport() {
        return JetcdClients.Transport.PLAIN;
    }
}
