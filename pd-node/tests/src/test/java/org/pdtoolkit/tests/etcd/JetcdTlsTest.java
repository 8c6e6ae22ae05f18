package org.pdtoolkit.tests.etcd;

import org.junit.jupiter.api.Tag;

/** Runs {@link JetcdTest} over TLS. */
@Tag("long")
class JetcdTlsTest extends JetcdTest {
    @Override
    JetcdCluster.Transport transport() {
        return JetcdCluster.Transport.TLS;
    }
}
