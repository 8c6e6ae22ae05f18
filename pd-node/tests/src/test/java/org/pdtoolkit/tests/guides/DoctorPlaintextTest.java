package org.pdtoolkit.tests.guides;

/** Runs the faults without TLS. */
class DoctorPlaintextTest extends DoctorFaults {
    @Override
    boolean tls() {
        return false;
    }
}
