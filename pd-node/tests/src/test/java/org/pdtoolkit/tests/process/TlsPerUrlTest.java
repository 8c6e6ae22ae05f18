package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * Tests that the client port and the peer port each use TLS only if their URL is https. Configuring
 * a certificate alone does not enable TLS.
 */
@Tag("long")
class TlsPerUrlTest {

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"http, http", "http, https", "https, http"})
    void eachPortUsesTheSchemeOfItsUrl(String clientScheme, String peerScheme) throws Exception {
        Certificates certificates = Certificates.issue();
        TlsFiles papers = certificates.files(directory, true);
        int port = Ports.free(2);
        String clientUrl = clientScheme + "://127.0.0.1:" + port;
        String peerUrl = peerScheme + "://127.0.0.1:" + (port + 1);
        ClusterSpec spec = ClusterSpec.of(0, directory).flags(ProcessCluster.flags(papers));
        try (ProcessCluster cluster = new ProcessCluster(spec)) {
            cluster.start(
                            "m1",
                            "--etcd-only",
                            "--client-urls=" + clientUrl,
                            "--peer-urls=" + peerUrl)
                    .awaitOutput("ready to serve client requests");
            assertAnswers(certificates, clientUrl + "/version", "\"etcdserver\":");
            assertAnswers(certificates, peerUrl + "/members", peerUrl);
        }
    }

    private static void assertAnswers(Certificates certificates, String url, String text)
            throws Exception {
        HttpResponse<String> answer =
                new TestHttp(
                                HttpClient.newBuilder()
                                        .sslContext(certificates.clientContext())
                                        .build())
                        .get(url);
        assertEquals(200, answer.statusCode(), answer.body());
        assertTrue(answer.body().contains(text), answer.body());
    }
}
