package org.pdtoolkit.tests.proxy;

import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.tests.support.TestHttp;

/** A proxy-mode node in a separate process, with an HTTP client for it. Thread-safe. */
final class ProxyProcess implements AutoCloseable {

    private final NodeProcess process;
    private final String url;
    private final TestHttp http;
    private final Path dataDir;

    /**
     * Creates a proxy without starting it.
     *
     * @param directory directory for its data and log
     * @param scheme scheme of its client URL
     * @param http the client for requests to the proxy
     */
    ProxyProcess(String name, Path directory, String scheme, HttpClient http, List<String> flags) {
        this.url = scheme + "://127.0.0.1:" + Ports.free(1);
        this.http = new TestHttp(http);
        this.dataDir = directory.resolve(name).resolve("data");
        List<String> arguments =
                new ArrayList<>(
                        List.of("--name=" + name, "--data-dir=" + dataDir, "--client-urls=" + url));
        arguments.addAll(flags);
        process = new NodeProcess(name, arguments, directory.resolve(name).resolve("log"));
    }

    static ProxyProcess plain(String name, Path directory, String... flags) {
        return new ProxyProcess(
                name, directory, "http", HttpClient.newHttpClient(), List.of(flags));
    }

    /** Starts the proxy and waits until its port is open. */
    ProxyProcess start() {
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
    ProxyProcess awaitEndpoints(Set<String> urls) {
        Await.value("the endpoints " + urls, this::endpoints, urls::equals);
        return this;
    }

    String url() {
        return url;
    }

    Path dataDir() {
        return dataDir;
    }

    NodeProcess process() {
        return process;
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
