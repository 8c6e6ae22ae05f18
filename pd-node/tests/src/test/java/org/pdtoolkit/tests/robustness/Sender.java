package org.pdtoolkit.tests.robustness;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.process.ProcessCluster;

/** One client that sends generated requests, one at a time, and classifies the responses. */
final class Sender implements AutoCloseable {
    private static final Metadata.Key<String> FORWARDED_HOST =
            Metadata.Key.of("pd-forwarded-host", Metadata.ASCII_STRING_MARSHALLER);

    /** How a request ended. */
    enum Result {
        ACCEPTED,
        REFUSED,
        UNANSWERED,
        DISCONNECTED
    }

    /**
     * The outcome of a request.
     *
     * @param error the status and message if the request was rejected
     */
    record Outcome(Result result, String error) {
        static final Outcome ACCEPTED = new Outcome(Result.ACCEPTED, "");
        static final Outcome UNANSWERED = new Outcome(Result.UNANSWERED, "");
    }

    private final ProcessCluster cluster;
    private final String leader;
    private final Map<String, Connection> connections = new HashMap<>();

    private record Connection(Socket socket, RawHttp http) {}

    Sender(ProcessCluster cluster, String leader) {
        this.cluster = cluster;
        this.leader = leader;
    }

    /** Sends a request to a member. The request asks a follower to forward it to the leader. */
    Outcome send(Target.Request request, String url, int timeoutMillis) {
        return request instanceof Target.Http http
                ? http(http, url, timeoutMillis)
                : rpc((Target.Rpc) request, url, timeoutMillis);
    }

    private Outcome http(Target.Http request, String url, int timeoutMillis) {
        try {
            Connection connection = connection(url);
            connection.socket().setSoTimeout(timeoutMillis);
            connection
                    .http()
                    .send(
                            request.method()
                                    + " "
                                    + request.target()
                                    + " HTTP/1.1\r\nHost: test\r\nContent-Length: "
                                    + request.body().length()
                                    + "\r\n\r\n"
                                    + request.body());
            RawHttp.Response answer = connection.http().answer();
            if (answer.fields().containsKey("transfer-encoding")
                    || "close".equals(answer.fields().get("connection"))) {
                disconnect(url);
            }
            return answer.status() < 300
                    ? Outcome.ACCEPTED
                    : new Outcome(Result.REFUSED, answer.status() + " " + answer.body());
        } catch (SocketTimeoutException e) {
            disconnect(url);
            return Outcome.UNANSWERED;
        } catch (IOException e) {
            disconnect(url);
            return new Outcome(Result.DISCONNECTED, e.toString());
        }
    }

    private Connection connection(String url) throws IOException {
        if (!connections.containsKey(url)) {
            InetSocketAddress address = SmallHeaps.address(url);
            Socket socket = new Socket(address.getAddress(), address.getPort());
            connections.put(url, new Connection(socket, new RawHttp(socket)));
        }
        return connections.get(url);
    }

    private void disconnect(String url) {
        Connection connection = connections.remove(url);
        try {
            if (connection != null) {
                connection.http().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Outcome rpc(Target.Rpc request, String url, int timeoutMillis) {
        Metadata headers = new Metadata();
        headers.put(FORWARDED_HOST, leader);
        RawRpc rpc =
                RawRpc.call(
                        cluster.channel(url),
                        request.method().getService().getFullName()
                                + "/"
                                + request.method().getName(),
                        CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS),
                        headers,
                        request.messages());
        boolean endless = request.method().getName().matches("Watch.*|Observe|SyncRegions");
        (endless ? CompletableFuture.anyOf(rpc.first(), rpc.end()) : rpc.end()).join();
        Status status = rpc.end().getNow(Status.OK);
        rpc.call().cancel("enough", null);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return Outcome.UNANSWERED;
        }
        // EOF is not an error: PD ends a heartbeat stream with it when the store closes the stream.
        if (!status.isOk() && !String.valueOf(status.getDescription()).endsWith("EOF")) {
            return new Outcome(Result.REFUSED, status.getCode() + " " + status.getDescription());
        }
        try {
            String error =
                    error(
                            DynamicMessage.parseFrom(
                                    request.method().getOutputType(),
                                    rpc.first().getNow(new byte[0])));
            return error.isEmpty() ? Outcome.ACCEPTED : new Outcome(Result.REFUSED, error);
        } catch (InvalidProtocolBufferException tooDeepForThisClient) {
            return Outcome.ACCEPTED;
        }
    }

    /** Returns the error in a response or its header, or an empty string. */
    private static String error(Message response) {
        for (String name : new String[] {"error", "header"}) {
            FieldDescriptor field = response.getDescriptorForType().findFieldByName(name);
            if (field != null
                    && response.getField(field) instanceof Message inner
                    && response.hasField(field)) {
                return name.equals("error") ? inner.toString() : error(inner);
            }
        }
        return "";
    }

    @Override
    public void close() {
        List.copyOf(connections.keySet()).forEach(this::disconnect);
    }
}
