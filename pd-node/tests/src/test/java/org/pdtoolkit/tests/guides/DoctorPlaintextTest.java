package org.pdtoolkit.tests.guides;

import org.junit.jupiter.api.Tag;

/** Runs the faults without TLS. */
@Tag("long")
class DoctorPlaintextTest extends DoctorFaults {
    @Override
    boolean tls() {
        return false;
    }
}
