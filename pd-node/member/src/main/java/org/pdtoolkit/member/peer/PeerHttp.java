package org.pdtoolkit.member.peer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;

/**
 * The HTTP endpoints of the peer port, for joining members and operators: {@code GET /members},
 * {@code GET /version} and {@code POST /members/promote/ID}. Serves one request per connection.
 * Modelled on etcd's peer port.
 *
 * <p>Runs only on the peer event loop.
 */
final class PeerHttp {
    static final String CLUSTER_ID = "X-Etcd-Cluster-ID";
    private static final String PROMOTE = "/members/promote/";
    private static final int REQUEST_BYTES_MAX = 4_096;
    private static final int ANSWER_SECONDS = 10;
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final JsonFactory FACTORY = new JsonFactory();

    private static final String WRONG_PORT =
            "This is the peer port of a pd-node. Clients use the client port (client-urls, 2379 by"
                    + " default).\n";

    private static final String NO_BROWSERS =
            "The peer port serves no web page; send the request without an Origin header.\n";

    private final PeerIdentity self;
    private final PeerHandler handler;

    PeerHttp(PeerIdentity self, PeerHandler handler) {
        this.self = self;
        this.handler = handler;
    }

    /** Switches a connection from the peer protocol to HTTP. */
    void takeOver(ChannelHandlerContext decoder) {
        ChannelPipeline pipeline = decoder.pipeline();
        ScheduledFuture<?> deadline =
                decoder.executor()
                        .schedule(
                                () -> decoder.channel().close(), ANSWER_SECONDS, TimeUnit.SECONDS);
        decoder.channel().closeFuture().addListener(closed -> deadline.cancel(false));
        pipeline.remove(PeerAcceptor.class);
        pipeline.addLast(new HttpServerCodec(new HttpDecoderConfig().setStrictLineParsing(false)))
                .addLast(new HttpObjectAggregator(REQUEST_BYTES_MAX))
                .addLast(new RequestHandler());
        // Remove the decoder last, because removal passes its buffered bytes to the next handler.
        pipeline.remove(decoder.handler());
    }

    private final class RequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
        private boolean answered;

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            if (answered) {
                return;
            }
            answered = true;
            String path = new QueryStringDecoder(request.uri()).path();
            boolean get = request.method().equals(HttpMethod.GET);
            if (request.decoderResult().isFailure()) {
                respond(context, HttpResponseStatus.MISDIRECTED_REQUEST, TEXT, WRONG_PORT);
            } else if (request.headers().contains(HttpHeaderNames.ORIGIN)) {
                respond(context, HttpResponseStatus.FORBIDDEN, TEXT, NO_BROWSERS);
            } else if (path.equals("/members") && get) {
                respond(context, HttpResponseStatus.OK, JSON, members(handler.members()));
            } else if (path.equals("/version") && get) {
                respond(context, HttpResponseStatus.OK, JSON, handler.versionJson());
            } else if (path.startsWith(PROMOTE) && request.method().equals(HttpMethod.POST)) {
                promote(context, path.substring(PROMOTE.length()));
            } else {
                respond(context, HttpResponseStatus.MISDIRECTED_REQUEST, TEXT, WRONG_PORT);
            }
        }

        private void promote(ChannelHandlerContext context, String id) {
            long learner;
            try {
                learner = Long.parseUnsignedLong(id);
            } catch (NumberFormatException e) {
                respond(
                        context,
                        HttpResponseStatus.NOT_FOUND,
                        TEXT,
                        "invalid member id: " + id + "\n");
                return;
            }
            handler.promote(learner)
                    .whenComplete((members, failure) ->
                            context.executor().execute(() -> promoted(context, members, failure)));
        }

        private void promoted(
                ChannelHandlerContext context, List<Member> members, Throwable failure) {
            if (failure == null) {
                respond(context, HttpResponseStatus.OK, JSON, members(members));
                return;
            }
            Throwable cause = KvException.unwrapped(failure);
            // Send the error's enum name, because the client is another pd-node that parses it.
            String text = cause instanceof KvException e ? e.error().name() : cause.toString();
            respond(context, HttpResponseStatus.PRECONDITION_FAILED, TEXT, text);
        }

        private void respond(
                ChannelHandlerContext context,
                HttpResponseStatus status,
                String type,
                String body) {
            FullHttpResponse response =
                    new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1,
                            status,
                            Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, type)
                    .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                    .set(CLUSTER_ID, Long.toHexString(self.clusterId()));
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    private static String members(List<Member> members) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.writeStartArray();
            for (Member member : members) {
                json.writeStartObject();
                json.writeNumberField("id", new BigInteger(Long.toUnsignedString(member.id())));
                write(json, "peerURLs", member.peerUrls());
                if (member.learner()) {
                    json.writeBooleanField("isLearner", true);
                }
                if (!member.name().isEmpty()) {
                    json.writeStringField("name", member.name());
                }
                if (!member.clientUrls().isEmpty()) {
                    write(json, "clientURLs", member.clientUrls());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text + "\n";
    }

    private static void write(JsonGenerator json, String field, List<String> texts)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }
}
