package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.member.peer.Loopback;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.wire.JsonTree;

/** A complete node in this process, on an existing data directory of a one-member cluster. */
public final class SingleNode implements AutoCloseable {
    private static final long POLL_NANOS = 20_000_000;

    private final int port = Loopback.candidate().getPort();
    private final PdNode node;
    private final ManagedChannel channel;
    private boolean elected;

    public SingleNode(Path dataDir, String backend, String... moreFlags) {
        List<String> flags = new ArrayList<>(List.of(moreFlags));
        flags.add("--name=pd1");
        flags.add("--data-dir=" + dataDir);
        flags.add("--storage=" + backend);
        flags.add("--client-urls=http://127.0.0.1:" + port);
        flags.add("--peer-urls=http://127.0.0.1:" + Loopback.candidate().getPort());
        LoadResult loaded = ConfigLoader.load(flags.toArray(String[]::new), Map.of());
        node =
                PdNode.start(
                        assertInstanceOf(LoadResult.Start.class, loaded).config(), failure -> {});
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns the JSON at a path as a {@link JsonTree}. The node must respond with 200. */
    public Object get(String path) {
        return untilLeading(() -> JsonTree.parse(request(path)));
    }

    /** Returns the result of a gRPC call, once the node serves it. */
    public <T> T call(Function<Channel, T> call) {
        return untilLeading(() -> call.apply(channel));
    }

    private Bytes request(String path) throws IOException {
        URL url = URI.create(url() + path).toURL();
        HttpURLConnection connection = (HttpURLConnection) url.openConnection();
        int status = connection.getResponseCode();
        try (InputStream in =
                status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            Bytes body = Bytes.wrap(in == null ? new byte[0] : in.readAllBytes());
            if (status != 200) {
                throw new IOException(path + ": " + status + " " + body.toUtf8());
            }
            return body;
        }
    }

    /**
     * Waits for the first election, and then retries a request after {@link TransientErrors},
     * because on a busy machine the leader can briefly refuse to serve at any time.
     */
    private <T> T untilLeading(Request<T> request) {
        Exception last = null;
        while (!Thread.currentThread().isInterrupted()) {
            try {
                elected = elected || request("/pd/api/v1/leader").toUtf8().contains("\"pd1\"");
                if (elected) {
                    return request.call();
                }
            } catch (IOException | StatusRuntimeException e) {
                if (!TransientErrors.matches(e.toString())) {
                    throw new AssertionError("the request failed: " + e, e);
                }
                last = e;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new AssertionError("no leader served before the test's timeout", last);
    }

    private interface Request<T> {
        T call() throws IOException;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        node.close();
    }
}
