package org.pdtoolkit.tests.guides;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the faults under mutual TLS, and adds those of certificates. */
@Tag("long")
class DoctorTlsTest extends DoctorFaults {
    @Override
    boolean tls() {
        return true;
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE - 2)
    @Override
    void theCorruptAlarm() throws Exception {
        super.theCorruptAlarm();
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE - 1)
    @Override
    void aLeftoverLearner() {
        super.aLeftoverLearner();
    }

    @Test
    @Tag("long")
    @Order(Integer.MAX_VALUE)
    @Override
    void deadStoresAndARangeHoleUnderANewLeader() throws Exception {
        super.deadStoresAndARangeHoleUnderANewLeader();
    }

    @Test
    void aMemberCertificateThatExpiresSoon() throws Exception {
        lab.issue("pd3", Duration.ofDays(5));
        assertAdvises(
                doctor.find("certificates warning", "the certificate of pd3 expires"),
                "replace the certificate and key files of pd3");
        lab.issue("pd3", FaultyHost.YEAR);
    }

    @Test
    void aClientCertificateThatExpiresSoon() throws Exception {
        lab.issue("admin", Duration.ofDays(5));
        assertAdvises(
                doctor.find("certificates warning", "admin.crt expires"),
                "replace that certificate");
        lab.issue("admin", FaultyHost.YEAR);
    }
}
