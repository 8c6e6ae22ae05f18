package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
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
import org.pdtoolkit.wire.JsonTree;

/** A complete node in this process, on an existing data directory of a one-member cluster. */
public final class SingleNode implements AutoCloseable {
    private static final long POLL_NANOS = 20_000_000;

    private final int port = Loopback.candidate().getPort();
    private final PdNode node;
    private final ManagedChannel channel;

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

    /** Returns the JSON at a path as a {@link JsonTree}, once the node responds with 200. */
    public Object get(String path) {
        return untilLeading(
                () -> {
                    URL url = URI.create("http://127.0.0.1:" + port + path).toURL();
                    try (InputStream body = url.openStream()) {
                        return JsonTree.parse(Bytes.wrap(body.readAllBytes()));
                    }
                });
    }

    /** Returns the result of a gRPC call, once the node serves it. */
    public <T> T call(Function<Channel, T> call) {
        return untilLeading(() -> call.apply(channel));
    }

    /**
     * Retries a request, because on a busy machine the leader can briefly refuse to serve at any
     * time.
     */
    private static <T> T untilLeading(Request<T> request) {
        while (true) {
            try {
                return request.call();
            } catch (IOException | StatusRuntimeException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new AssertionError("no response before the test's timeout", e);
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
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
