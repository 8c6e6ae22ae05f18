package org.pdtoolkit.ctl.command.debug;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.bundle.RequestKey;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcReply;
import org.pdtoolkit.ctl.client.GrpcStatus;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.Transport;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * A transport that sends requests over the network and keeps the last outcome of each. It gives up
 * on a member that does not respond, so that such a member costs one or two timeouts in all.
 *
 * <p>Thread-safe.
 */
final class Recorder implements Transport {
    private static final int TIMEOUTS_MAX = 2;

    /** Each check can list all regions again, so these lists are cut to what pdctl can show. */
    private static final long CHECK_BYTES_MAX = 4 << 20;

    private static final long BODY_BYTES_MAX = 256 << 20;

    /** A request and its outcome, which is a response, a gRPC reply, a probe or a failure. */
    record Exchange(Endpoint member, Request request, ProtoMessage message, Object outcome) {}

    /** An HTTP response with its body in the spool. */
    record Stored(Response head, Spool.Data body) {}

    private interface Sender {
        Object send() throws IOException;
    }

    private final Transport network;
    private final Contents contents;
    private final Map<RequestKey, Exchange> exchanges = new LinkedHashMap<>();
    private final Map<Endpoint, Integer> timeouts = new ConcurrentHashMap<>();
    private final Map<Endpoint, TransportFailure> abandoned = new ConcurrentHashMap<>();
    private volatile Instant metricsTime = Instant.now();
    private volatile boolean frozen;

    Recorder(Transport network, Contents contents) {
        this.network = network;
        this.contents = contents;
    }

    /**
     * From now on, replays the outcomes that are known instead of replacing them.
     *
     * @return when metrics were last read. Doctor compares the TSO in them with the bundle's time
     */
    Instant freeze() {
        frozen = true;
        return metricsTime;
    }

    synchronized List<Exchange> exchanges() {
        return List.copyOf(exchanges.values());
    }

    @Override
    public Response http(Endpoint member, Request request, BodyReader reader, long nanosMax)
            throws IOException {
        Stored stored =
                (Stored) outcome(member, request, null, () -> get(member, request, nanosMax));
        Response head = stored.head();
        if (reader != null && head.ok()) {
            reader.read(stored.body().open());
            return head;
        }
        return new Response(head.from(), head.status(), stored.body().text(), head.error());
    }

    private Stored get(Endpoint member, Request request, long nanosMax) throws IOException {
        Spool spool = contents.spool();
        boolean check = request.is(RegionApi.CHECK);
        long bytesMax = check ? CHECK_BYTES_MAX : BODY_BYTES_MAX;
        Spool.Data[] body = new Spool.Data[1];
        Response head =
                network.http(member, request, in -> body[0] = spool.store(in, bytesMax), nanosMax);
        if (request.is(EtcdApi.METRICS) && !frozen) {
            metricsTime = Instant.now();
        }
        if (body[0] == null) {
            return new Stored(head, spool.store(head.body()));
        }
        if (body[0].size() < bytesMax) {
            return new Stored(head, body[0]);
        }
        if (!check) {
            throw new IOException("the response is larger than 256 MiB");
        }
        contents.missing("the end of " + request.path(), "a list is cut after 4 MiB");
        return new Stored(head, wholeRegions(body[0]));
    }

    /** Ends a truncated region list after its last complete region. Its count stays. */
    private Spool.Data wholeRegions(Spool.Data truncated) throws IOException {
        long end = 0;
        try (JsonParser parser = new JsonFactory().createParser(truncated.open())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.END_OBJECT
                        && parser.getParsingContext().getNestingDepth() == 2) {
                    end = parser.currentLocation().getByteOffset();
                }
            }
        } catch (JsonProcessingException expected) {
            // The list ends in the middle of a region.
        }
        Spool spool = contents.spool();
        InputStream closed =
                new SequenceInputStream(
                        spool.store(truncated.open(), end).open(),
                        spool.store("\n  ]\n}\n").open());
        return spool.store(closed, Long.MAX_VALUE);
    }

    @Override
    public GrpcReply grpc(Endpoint member, Request request, ProtoMessage message, long nanosMax)
            throws IOException {
        return (GrpcReply)
                outcome(
                        member,
                        request,
                        message,
                        () -> network.grpc(member, request, message, nanosMax));
    }

    @Override
    public Probe probe(Endpoint member, long nanosMax) throws IOException {
        return (Probe) outcome(member, null, null, () -> network.probe(member, nanosMax));
    }

    private Object outcome(Endpoint member, Request request, ProtoMessage message, Sender sender)
            throws IOException {
        if (request != null && !request.isRead()) {
            throw new IllegalArgumentException("a bundle only reads, but got " + request.path());
        }
        RequestKey key = RequestKey.of(member, request, message);
        Object outcome = replay(key);
        if (outcome == null) {
            outcome = abandoned.get(member);
        }
        if (outcome == null) {
            try {
                outcome = sender.send();
            } catch (IOException e) {
                put(key, new Exchange(member, request, message, TransportFailure.of(e)));
                countTimeout(member, key, request == null, TransportFailure.of(e));
                throw e;
            }
        }
        put(key, new Exchange(member, request, message, outcome));
        if (outcome instanceof TransportFailure failure) {
            throw failure.toException();
        }
        return outcome;
    }

    /** Returns null if the request must be sent. Another member may succeed where one failed. */
    private synchronized Object replay(RequestKey key) {
        Exchange known = frozen ? exchanges.get(key) : null;
        return known != null && (!key.member().isEmpty() || isFinal(known.outcome()))
                ? known.outcome()
                : null;
    }

    private static boolean isFinal(Object outcome) {
        return outcome instanceof Stored stored && stored.head().status() < 500
                || outcome instanceof GrpcReply reply && reply.status() == GrpcStatus.OK;
    }

    private synchronized void put(RequestKey key, Exchange exchange) {
        Exchange known = exchanges.get(key);
        boolean lost = exchange.outcome() instanceof TransportFailure;
        if (known == null || !(isFinal(known.outcome()) && (lost || frozen))) {
            exchanges.put(key, exchange);
        }
    }

    /** A forwarded request, or one that needs a quorum, says nothing about this member. */
    private void countTimeout(
            Endpoint member, RequestKey key, boolean probe, TransportFailure failure) {
        boolean own =
                !key.member().isEmpty()
                        && Stream.of(MemberApi.HEALTH, EtcdApi.HEALTH)
                                .noneMatch(one -> one.matches(key.path()));
        if (failure.kind() == TransportFailure.Kind.TIMEOUT
                && (probe || own && timeouts.merge(member, 1, Integer::sum) >= TIMEOUTS_MAX)) {
            abandoned.put(member, failure);
        }
    }
}
