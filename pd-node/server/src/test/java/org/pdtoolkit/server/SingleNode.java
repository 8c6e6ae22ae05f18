package org.pdtoolkit.server;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.support.TransientErrors;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.JsonTree;

/** A complete node in this process, on an existing data directory of a one-member cluster. */
public final class SingleNode implements AutoCloseable {

    private final int port = Ports.free(1);
    private final PdNode node;
    private final ManagedChannel channel;

    public SingleNode(Path dataDir, String backend, String... moreFlags) {
        List<String> more = new ArrayList<>(List.of(moreFlags));
        more.add("--storage=" + backend);
        List<String> flags = TestNodes.flags("pd1", dataDir, url(), TestNodes.url("http"), more);
        node = PdNode.start(TestNodes.load(flags), failure -> {});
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

    /** Waits for the first election, and repeats a request while the new leader is not ready. */
    private <T> T untilLeading(Callable<T> request) {
        Predicate<Exception> notYet = e -> TransientErrors.matches(e.toString());
        Await.until(
                "the election of pd1",
                () ->
                        Await.success("the leader", () -> request("/pd/api/v1/leader"), notYet)
                                .toUtf8()
                                .contains("\"pd1\""));
        return Await.success("a response of the leader", request, notYet);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        node.close();
    }
}
