package org.pdtoolkit.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import org.apache.hc.client5.http.impl.InMemoryDnsResolver;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: several loopback addresses")
class SeveralAddressesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "tidb_pd_1"})
    void everyAddressOfANameIsTried(String name) throws IOException {
        InetAddress right = InetAddress.getByName("127.0.0.2");
        InMemoryDnsResolver names = new InMemoryDnsResolver();
        names.add(
                name,
                InetAddress.getByName("127.0.0.4"),
                InetAddress.getByName("127.0.0.3"),
                right);
        HttpServer server = HttpServer.create(new InetSocketAddress(right, 0), 0);
        server.createContext("/a", call -> call.sendResponseHeaders(204, -1));
        server.start();
        try (HttpSender sender =
                new HttpSender(PATIENCE, HttpSender::systemTls, builder -> {}, names)) {
            URI url = URI.create("http://" + name + ":" + server.getAddress().getPort() + "/a");
            assertEquals(
                    204,
                    sender.call(new BasicClassicHttpRequest("POST", url), PATIENCE, 0).status());
        } finally {
            server.stop(0);
        }
    }
}
