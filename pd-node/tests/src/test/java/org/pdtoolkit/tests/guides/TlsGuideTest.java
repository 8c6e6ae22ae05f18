package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.units.PemFile;

/** Runs tls.md: three members with mutual TLS, from the first certificate to a new CA. */
@Tag("long")
class TlsGuideTest {
    @TempDir Path directory;

    @Test
    void aClusterRunsOnCreatedCertificatesAndLoadsRenewedOnes() {
        try (GuideHost host = new GuideHost(directory)) {
            Guide guide = host.guide("tls.md");
            String printed = guide.run("Create the certificates");
            String file = guide.blocks("Configure the members", "toml").get(0);
            for (String line : List.of("cacert-path", "cert-path", "key-path")) {
                assertTrue(
                        file.lines().filter(l -> l.startsWith(line)).allMatch(printed::contains),
                        printed);
            }
            for (int n = 1; n <= 3; n++) {
                String own =
                        file.replaceAll("(?<=name = \"|/)pd1", "pd" + n)
                                .replace("\"https://10.0.1.11", "\"https://10.0.1.1" + n);
                host.write("/etc/pd-node/pd" + n + ".toml", own);
            }
            String checks = guide.run("Configure the members");
            assertEquals(
                    3, checks.lines().filter("config check successful"::equals).count(), checks);
            assertTrue(guide.run("Connect").contains("pd3"));
            assertTrue(guide.run("Add certificates").contains("ca-path"));

            assertTrue(guide.run("See all certificates").contains("CN=pd3"));

            String before = expiry(host);
            assertTrue(guide.run("Renew").contains("prometheus"));
            assertFalse(before.equals(expiry(host)), "the renewed certificate expires later");
            host.await(
                    """
                    curl -sSf --cacert tls/ca.pem --cert tls/prometheus.pem \
                      --key tls/prometheus-key.pem https://10.0.1.11:2379/metrics >metrics
                    grep -Fx 'pd_tls_certificate_expiry_timestamp_seconds{port="peer"} %s' metrics
                    """
                            .formatted(expiry(host)));
            host.run("cmp tls/tidb1.pem /etc/tikv/tls/tidb1.pem");

            guide.run("Replace the CA");
            host.run("pdctl ping --cert new/prometheus.pem --key new/prometheus-key.pem");
            host.await("test $(pdctl certs --jq '[.certificates[].issuer] | unique | length') = 1");
            String old = "pdctl ping --cert tls/admin.pem --key tls/admin-key.pem";
            assertTrue(host.attempt(old).output().contains("not signed by the cluster's CA"));
            guide.assertAllRan();
        }
    }

    private static String expiry(GuideHost host) {
        Path file = host.path("/etc/pd-node/tls/pd1.pem");
        return Long.toString(
                PemFile.read(file)
                        .certificates()
                        .get(0)
                        .getNotAfter()
                        .toInstant()
                        .getEpochSecond());
    }
}
