package org.pdtoolkit.tests.proxy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.support.Await;

/**
 * Writes through a proxy over gRPC and HTTP, and records which writes were acknowledged. A failed
 * write is never retried, so each key is written at most once.
 */
final class WriteLoad implements AutoCloseable {
    private static final int CALL_SECONDS = 10;
    private static final long PAUSE_NANOS = 15_000_000;

    private final KV kv;
    private final ProxyClient proxy;
    private final PdEndpoints members;
    private final String prefix;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread grpc = new Thread(() -> run("grpc", this::putOverGrpc), "grpc-writer");
    private final Thread http = new Thread(() -> run("http", this::putOverHttp), "http-writer");
    private volatile boolean running = true;
    private volatile String lastFailure = "none";

    private interface Put {
        /** Writes a key and returns whether the write was acknowledged. */
        boolean of(String key) throws InterruptedException;
    }

    WriteLoad(KV kv, ProxyClient proxy, PdEndpoints members, String prefix) {
        this.kv = kv;
        this.proxy = proxy;
        this.members = members;
        this.prefix = prefix;
    }

    WriteLoad start() {
        grpc.start();
        http.start();
        return this;
    }

    private void run(String name, Put put) {
        try {
            for (int number = 0; running; number++) {
                String key = prefix + name + number;
                if (put.of(key)) {
                    acknowledged.add(key);
                }
                members.pause(PAUSE_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean putOverGrpc(String key) throws InterruptedException {
        ByteSequence bytes = ByteSequence.from(key, StandardCharsets.UTF_8);
        try {
            kv.put(bytes, bytes).get(CALL_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            lastFailure = "grpc: " + e;
            return false;
        }
    }

    private boolean putOverHttp(String key) {
        String text = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        try {
            HttpResponse<String> answer =
                    proxy.post(
                            "/v3/kv/put", "{\"key\":\"" + text + "\",\"value\":\"" + text + "\"}");
            if (answer.statusCode() != 200) {
                lastFailure = "http: " + answer.statusCode() + " " + answer.body();
            }
            return answer.statusCode() == 200;
        } catch (UncheckedIOException e) {
            lastFailure = "http: " + e;
            return false;
        }
    }

    /** Waits for further acknowledged writes over both gRPC and HTTP. */
    void awaitMore(int writes) {
        long grpcBefore = count("grpc");
        long httpBefore = count("http");
        Await.until(
                "more writes",
                () -> count("grpc") >= grpcBefore + writes && count("http") >= httpBefore + writes);
    }

    private long count(String name) {
        return acknowledged.stream().filter(key -> key.startsWith(prefix + name)).count();
    }

    /** Returns the keys of all acknowledged writes. The set is complete after {@link #close}. */
    Set<String> acknowledged() {
        return acknowledged;
    }

    String lastFailure() {
        return lastFailure;
    }

    @Override
    public void close() {
        running = false;
        try {
            grpc.join(TimeUnit.SECONDS.toMillis(2 * CALL_SECONDS));
            http.join(TimeUnit.SECONDS.toMillis(2 * CALL_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
