package org.pdtoolkit.tools.training;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.PutResponse;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Sends timestamp requests, writes and reads to a node while {@code scripts/class-data} records the
 * classes that it loads, and its profile for the AOT cache (Java 24 and later).
 */
final class TrainingClient {
    private static final Pattern ID = Pattern.compile("\"id\": *([0-9]+)");
    private static final Duration STEP_MAX = Duration.ofSeconds(30);
    private static final int KV_CALLERS = 16;

    private TrainingClient() {}

    /**
     * Sends the requests.
     *
     * @param args the client URL of a node without TLS, and the number of requests of each kind
     */
    public static void main(String[] args) throws IOException {
        URI url = URI.create(args[0]);
        int count = Integer.parseInt(args[1]);
        RequestHeader header = RequestHeader.newBuilder().setClusterId(clusterId(url)).build();
        ByteString key = ByteString.copyFromUtf8("training");
        send(
                url,
                1,
                count,
                Workload.of(
                        PDGrpc.getTsoMethod(),
                        1,
                        () ->
                                TsoRequest.newBuilder()
                                        .setHeader(header)
                                        .setCount(1)
                                        .setDcLocation("global")
                                        .build(),
                        response -> TsoResponse.parseFrom(response).hasTimestamp()));
        send(
                url,
                KV_CALLERS,
                count,
                Workload.of(
                        KVGrpc.getPutMethod(),
                        1,
                        () -> PutRequest.newBuilder().setKey(key).setValue(key).build(),
                        response -> PutResponse.parseFrom(response).hasHeader()));
        send(
                url,
                KV_CALLERS,
                count,
                Workload.of(
                        KVGrpc.getRangeMethod(),
                        1,
                        () -> RangeRequest.newBuilder().setKey(key).build(),
                        response -> RangeResponse.parseFrom(response).getCount() == 1));
    }

    private static void send(URI url, int callers, int count, Workload workload)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
        try (LoadConnection connection = new LoadConnection(address, workload, 1)) {
            long responses = connection.run(callers, count, System.nanoTime() + STEP_MAX.toNanos());
            System.out.println(workload.path() + ": " + responses);
        }
    }

    private static long clusterId(URI url) throws IOException {
        try (InputStream page = url.resolve("/pd/api/v1/cluster").toURL().openStream()) {
            String text = new String(page.readAllBytes(), StandardCharsets.UTF_8);
            Matcher id = ID.matcher(text);
            if (!id.find()) {
                throw new IOException("no cluster id in " + text);
            }
            return Long.parseUnsignedLong(id.group(1));
        }
    }
}
