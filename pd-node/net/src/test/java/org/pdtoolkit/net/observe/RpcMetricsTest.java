package org.pdtoolkit.net.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.wire.pdpb.PDGrpc;

class RpcMetricsTest {
    @Test
    void messagesAreCountedWhetherGrpcDeliversThemOrNot() {
        MetricRegistry registry = new MetricRegistry();
        RpcMetrics metrics = new RpcMetrics(List.of(new PDGrpc.PDImplBase() {}), registry);
        ServerStreamTracer call = metrics.newServerStreamTracer("pdpb.PD/Tso", new Metadata());
        call.inboundMessage(0);
        metrics.received(12);
        call.streamClosed(Status.OK);
        metrics.newServerStreamTracer("a.Stranger/Call", new Metadata()).inboundMessage(0);
        Map<String, Double> figures = MetricText.read(registry.scrape());
        String method = "{grpc_service=\"pdpb.PD\",grpc_method=\"Tso\",grpc_type=\"bidi_stream\"}";
        assertEquals(2, figures.get("grpc_server_msg_received_total" + method));
        assertEquals(1, figures.get("grpc_server_handling_seconds_count" + method));
        assertEquals(12, figures.get("etcd_network_client_grpc_received_bytes_total"));
    }
}
