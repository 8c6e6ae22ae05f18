package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSession;
import org.pdtoolkit.net.tls.CommonName;

/**
 * The connections over which a request has travelled, from its original caller to this node.
 *
 * <p>A follower or proxy passes the chain on in {@link #HEADER}, with the connection on which it
 * received the request as the last hop. Only the last hop is verified by this node. Each earlier
 * hop is a claim by the next one, and a client can send any hops that it likes.
 *
 * @param hops at least one hop, the oldest first
 */
public record ForwardedChain(List<Hop> hops) {
    /** The HTTP header and gRPC metadata key: comma-separated {@code certificate@address}. */
    public static final String HEADER = "pd-forwarded-chain";

    /**
     * Marks the in-process transport of the JSON gateway. It adds no hop, because the gateway has
     * already added the HTTP connection.
     */
    public static final Attributes.Key<Boolean> IN_PROCESS = Attributes.Key.create("in-process");

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of(HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final int HOPS_MAX = 8;

    /**
     * The client side of one connection.
     *
     * @param certificate the common name of the client certificate; empty if there is none
     * @param address the client's IP address
     */
    public record Hop(String certificate, String address) {}

    public ForwardedChain {
        hops = List.copyOf(hops.subList(Math.max(0, hops.size() - HOPS_MAX), hops.size()));
    }

    public static ForwardedChain of(HttpCall call) {
        List<Hop> hops = new ArrayList<>();
        for (HttpField field : call.fields()) {
            if (field.name().equalsIgnoreCase(HEADER)) {
                parse(field.value(), hops);
            }
        }
        hops.add(new Hop(call.certificateName(), address(call.client())));
        return new ForwardedChain(hops);
    }

    public static ForwardedChain of(ServerCall<?, ?> call, Metadata metadata) {
        List<Hop> hops = new ArrayList<>();
        Iterable<String> values = metadata.getAll(KEY);
        if (values != null) {
            values.forEach(value -> parse(value, hops));
        }
        Attributes connection = call.getAttributes();
        if (connection.get(IN_PROCESS) == null || hops.isEmpty()) {
            SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            hops.add(
                    new Hop(
                            session == null ? "" : CommonName.ofPeer(session),
                            address(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))));
        }
        return new ForwardedChain(hops);
    }

    /** Returns whether the request has made so many hops that it must be in a loop. */
    public boolean isFull() {
        return hops.size() == HOPS_MAX;
    }

    /** Returns whether a gRPC call claims to come through a proxy or another member. */
    public static boolean isForwarded(Metadata metadata) {
        return metadata.containsKey(KEY);
    }

    private static String address(SocketAddress client) {
        return client instanceof InetSocketAddress socket ? socket.getHostString() : "";
    }

    private static void parse(String value, List<Hop> hops) {
        for (String hop : value.split(",", -1)) {
            String[] parts = hop.strip().split("@", 2);
            hops.add(new Hop(decode(parts[0]), parts.length > 1 ? decode(parts[1]) : ""));
        }
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    /**
     * Returns the value of {@link #HEADER} for the next node. Hops that a client supplied are
     * encoded again, because gRPC drops a header with invalid characters, and the next node would
     * then take this node for the caller.
     */
    public String headerValue() {
        return hops.stream()
                .map(hop -> encode(hop.certificate()) + "@" + encode(hop.address()))
                .collect(Collectors.joining(","));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Replaces the chain in the metadata of an outgoing call. */
    public void writeTo(Metadata metadata) {
        metadata.discardAll(KEY);
        metadata.put(KEY, headerValue());
    }
}
