package org.pdtoolkit.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.support.CertificateMistake;

class PresentedCertificatesTest {
    private Instant now = Instant.now();
    private final PresentedCertificates record = new PresentedCertificates(() -> now);
    private X509Bundle authority;

    @BeforeEach
    void createAuthority() throws Exception {
        authority = CertificateMistake.authority();
    }

    private List<X509Certificate> chain(String name, int days) throws Exception {
        return List.of(
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=" + name)
                        .notBefore(now.minus(Duration.ofDays(9)))
                        .notAfter(now.plus(Duration.ofDays(days)))
                        .buildIssuedBy(authority)
                        .getCertificate());
    }

    private List<String> listed() {
        return record.list(List.of(authority.getCertificate()), chain -> true).stream()
                .map(client ->
                        client.name()
                                + "@"
                                + client.address()
                                + (client.refused()
                                        ? " refused"
                                        : client.certificate().isDue(now) ? " due" : ""))
                .toList();
    }

    @Test
    void aRenewalCountsOnlyAtTheAddressThatPresentsIt() throws Exception {
        List<X509Certificate> shared = chain("tikv", 5);
        record.onAccepted(shared, "a");
        record.onAccepted(shared, "b");
        record.onAccepted(chain("tikv", 100), "a");
        assertEquals(List.of("tikv@b due", "tikv@a"), listed());
    }

    @Test
    void aClientAgesOutOnlyAfterItsLastConnection() throws Exception {
        List<X509Certificate> chain = chain("tikv", 100);
        Runnable first = record.onAccepted(chain, "a");
        Runnable second = record.onAccepted(chain, "a");
        first.run();
        now = now.plus(PresentedCertificates.RETENTION.multipliedBy(2));
        assertEquals(List.of("tikv@a"), listed());
        second.run();
        now = now.plus(PresentedCertificates.RETENTION);
        assertEquals(List.of("tikv@a"), listed());
        now = now.plusSeconds(1);
        assertEquals(List.of(), listed());
    }

    @Test
    void aRefusalEndsWhenThatClientIsAccepted() throws Exception {
        record.onRefused(chain("tikv", -1), "a");
        record.onAccepted(chain("tikv", 100), "b");
        assertEquals(List.of("tikv@a refused", "tikv@b"), listed());
        record.onAccepted(chain("tikv", 101), "a");
        assertEquals(List.of("tikv@b", "tikv@a"), listed());
    }

    @Test
    void floodsDisplaceNoConnectedClient() throws Exception {
        record.onAccepted(chain("tikv", 5), "store");
        List<X509Certificate> job = chain("job", 100);
        List<X509Certificate> copied = chain("copied", -1);
        for (int i = 0; i < 10 * PresentedCertificates.ACCEPTED_MAX; i++) {
            record.onAccepted(job, "pod" + i).run();
            record.onRefused(copied, "stranger");
        }
        List<String> listed = listed();
        assertEquals(List.of("copied@stranger refused", "tikv@store due"), listed.subList(0, 2));
        assertEquals(PresentedCertificates.ACCEPTED_MAX + 1, listed.size());
    }
}
