package org.pdtoolkit.tests.etcd;

import org.junit.jupiter.api.Tag;

/** Runs {@link JetcdTest} over TLS. */
@Tag("long")
class JetcdTlsTest extends JetcdTest {
    @Override
    JetcdClients.Transport transport() {
        return JetcdClients.Transport.TLS;
    }
}
