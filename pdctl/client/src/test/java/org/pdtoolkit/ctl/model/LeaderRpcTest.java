package org.pdtoolkit.ctl.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.GrpcReply;
import org.pdtoolkit.ctl.client.GrpcStatus;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.Transport;

class LeaderRpcTest {
    private static final String MEMBERS =
            """
            {"header": {"cluster_id": 1}, "leader": {"name": "a"}, "members": [
              {"name": "a", "client_urls": ["http://a:1"]},
              {"name": "b", "client_urls": ["http://b:1"]}]}
            """;

    /** A cluster of which only one address takes gRPC calls. */
    private record Network(String reachable, List<String> calls) implements Transport {
        @Override
        public Response http(Endpoint member, Request request, BodyReader reader, long nanosMax) {
            return new Response(member, 200, MEMBERS, ErrorDetails.NONE);
        }

        @Override
        public GrpcReply grpc(Endpoint member, Request request, ProtoMessage message, long nanosMax)
                throws IOException {
            calls.add(member.host() + request.headers().values());
            if (!member.host().equals(reachable)) {
                throw new ConnectException();
            }
            return new GrpcReply(GrpcStatus.OK, "", ErrorDetails.NONE, new ProtoMessage());
        }

        @Override
        public Probe probe(Endpoint member, long nanosMax) throws IOException {
            throw new ConnectException();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a, a, a[]",
        "b, a, a[http://a:1]",
        "b, b, a[http://a:1] b[http://a:1]",
        "tunnel, tunnel, tunnel[http://a:1]",
        "ingress, a, ingress[http://a:1] a[http://a:1]"
    })
    void theGivenAddressForwardsToTheLeader(String given, String reachable, String expected) {
        Network network = new Network(reachable, new ArrayList<>());
        Connection connection =
                new Connection(Endpoint.parseList(given + ":1"), "", "", "", Duration.ofSeconds(1));
        LeaderRpc.call(
                new PdClient(connection.withTransport(network)),
                "get a timestamp",
                "Tso",
                new ProtoMessage());
        assertEquals(expected, String.join(" ", network.calls()));
    }
}
