package org.pdtoolkit.tests.process;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.pdtoolkit.wire.meta_storagepb.GetRequest;
import org.pdtoolkit.wire.meta_storagepb.GetResponse;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.meta_storagepb.PutRequest;
import org.pdtoolkit.wire.meta_storagepb.ResponseHeader;

/** Writes numbered keys through the leader and records which writes were acknowledged. */
public final class KvWriter implements AutoCloseable {
    private static final AtomicInteger WRITERS = new AtomicInteger();
    private static final long PAUSE_NANOS = 6_000_000;
    private static final long RETRY_NANOS = 60_000_000;

    private final PdEndpoints endpoints;

    /**
     * A key prefix unique to this writer, so that another client's write cannot mask a lost write.
     */
    private final ByteString prefix =
            ByteString.copyFromUtf8("failover" + WRITERS.incrementAndGet() + "/");

    private final List<Integer> acknowledged = new ArrayList<>();
    private final Thread thread = new Thread(this::run, "kv-writer");
    private volatile boolean running = true;
    private volatile int attempts;

    public KvWriter(PdEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    public KvWriter start() {
        thread.start();
        return this;
    }

    private void run() {
        Optional<String> leader = Optional.empty();
        while (running) {
            int number = ++attempts;
            leader = leader.or(endpoints::leaderUrl).filter(url -> put(url, number));
            if (leader.isPresent()) {
                acknowledged.add(number);
            }
            endpoints.pause(leader.isPresent() ? PAUSE_NANOS : RETRY_NANOS);
        }
    }

    private boolean put(String url, int number) {
        long start = System.nanoTime();
        try {
            PutRequest request =
                    PutRequest.newBuilder().setKey(key(number)).setValue(value(number)).build();
            ResponseHeader header =
                    MetaStorageGrpc.newBlockingStub(endpoints.channel(url))
                            .withDeadlineAfter(endpoints.loadTimeoutMillis(), TimeUnit.MILLISECONDS)
                            .put(request)
                            .getHeader();
            if (header.hasError()) {
                endpoints.failures().onFailure("a write", start, header.getError().toString());
            }
            return !header.hasError();
        } catch (StatusRuntimeException e) {
            // Count the write as unacknowledged and do not retry it; it may or may not have been
            // applied.
            endpoints.failures().onFailure("a write", start, e.toString());
            return false;
        }
    }

    /** Returns the number of acknowledged writes, which is final after {@link #close}. */
    public int acknowledged() {
        return acknowledged.size();
    }

    /**
     * Reads all keys from the leader and returns the acknowledged writes that are missing or
     * changed.
     */
    public List<Integer> lost() {
        String url = endpoints.leaderUrl().orElseThrow();
        GetRequest request = GetRequest.newBuilder().setKey(prefix).setRangeEnd(key(":")).build();
        GetResponse found = MetaStorageGrpc.newBlockingStub(endpoints.channel(url)).get(request);
        Map<ByteString, ByteString> values = new HashMap<>();
        found.getKvsList().forEach(kv -> values.put(kv.getKey(), kv.getValue()));
        return acknowledged.stream()
                .filter(number -> !value(number).equals(values.get(key(number))))
                .toList();
    }

    /**
     * Returns this writer's key prefix followed by {@code end}.
     *
     * @param end a key number, or {@code ":"} for a range end that sorts after all numbered keys
     */
    private ByteString key(Object end) {
        return prefix.concat(ByteString.copyFromUtf8(end.toString()));
    }

    private static ByteString value(int number) {
        return ByteString.copyFromUtf8("value " + number);
    }

    @Override
    public void close() {
        running = false;
        try {
            thread.join(endpoints.loadTimeoutMillis() + TimeUnit.SECONDS.toMillis(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
