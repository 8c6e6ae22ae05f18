package org.pdtoolkit.tests.etcd;

import org.junit.jupiter.api.Tag;

/** The same over TLS. */
@Tag("long")
class JetcdTlsTest extends JetcdTest {
    @Override
    JetcdCluster.Transport transport() {
        return JetcdCluster.Transport.TLS;
    }
}
