package org.pdtoolkit.net.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;

class MetricsCompressionTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    gzip                 | true
                    zstd, GZIP;q=0.5, br | true
                    identity             | false
                    gzip;q=0             | false
                    gzip;q=0.000         | false
                    notgzip              | false
                    """)
    void thePageIsCompressedOnlyOnRequest(String accepted, boolean compressed) throws IOException {
        String metrics = "pd_raft_term 1\n";
        HttpReply reply =
                MetricsPage.reply(
                        new HttpCall(
                                "GET",
                                "/metrics",
                                List.of(new HttpField("accept-encoding", accepted)),
                                new byte[0],
                                new InetSocketAddress(1),
                                new CompletableFuture<>()),
                        metrics);
        assertEquals(
                compressed, reply.fields().contains(new HttpField("Content-Encoding", "gzip")));
        InputStream body = new ByteArrayInputStream(reply.body());
        byte[] page = (compressed ? new GZIPInputStream(body) : body).readAllBytes();
        assertEquals(metrics, new String(page, StandardCharsets.UTF_8));
    }
}
