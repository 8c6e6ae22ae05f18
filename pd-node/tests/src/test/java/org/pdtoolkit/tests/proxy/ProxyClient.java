package org.pdtoolkit.tests.proxy;

import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;

/** An HTTP client for a proxy of a {@link ProcessCluster}. Closing it ends the proxy. */
record ProxyClient(NodeProcess process, String url, TestHttp http) implements AutoCloseable {
    /** Adds a proxy to a plaintext cluster, without starting it. */
    static ProxyClient plain(ProcessCluster cluster, String name, String... flags) {
        return new ProxyClient(
                cluster.addProxy(name, flags),
                cluster.clientUrl(name),
                new TestHttp(HttpClient.newHttpClient()));
    }

    /** Starts the proxy and waits until its port is open. */
    ProxyClient start() {
        process.start();
        process.awaitWhileAlive(
                "open proxy port",
                () -> {
                    try {
                        return get("/v2/config/local/proxy").statusCode() == 200;
                    } catch (UncheckedIOException notYet) {
                        return false;
                    }
                });
        return this;
    }

    /** Waits until the proxy forwards to exactly these URLs. */
    ProxyClient awaitEndpoints(Set<String> urls) {
        Await.value("the endpoints " + urls, this::endpoints, urls::equals);
        return this;
    }

    /** Returns the endpoints that the proxy currently reports. */
    Set<String> endpoints() {
        String body = get("/v2/config/local/proxy").body();
        String list = body.substring(body.indexOf('[') + 1, body.indexOf(']')).replace("\"", "");
        return Arrays.stream(list.split(",")).filter(s -> !s.isEmpty()).collect(Collectors.toSet());
    }

    HttpResponse<String> get(String path) {
        return http.get(url + path);
    }

    HttpResponse<String> post(String path, String body) {
        return http.send("POST", url + path, body);
    }

    HttpResponse<String> delete(String path) {
        return http.send("DELETE", url + path, "");
    }

    @Override
    public void close() {
        process.close();
    }
}
