package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.net.port.WireStream;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ReportBucketsRequest;
import org.pdtoolkit.wire.pdpb.ReportBucketsResponse;

/** Registers the long-lived {@code RegionHeartbeat} and {@code ReportBuckets} streams. */
public final class HeartbeatCalls implements PdCalls {
    /**
     * The method descriptor that delivers heartbeats as raw bytes, for {@link
     * RegionHeartbeatDecoder} to decode.
     */
    private static final MethodDescriptor<byte[], RegionHeartbeatResponse> REGIONS =
            PDGrpc.getRegionHeartbeatMethod().toBuilder(
                            RawBytesMarshaller.INSTANCE,
                            PDGrpc.getRegionHeartbeatMethod().getResponseMarshaller())
                    .build();

    private final PdChecks checks;
    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final HeartbeatStreams streams;
    private final BucketReports buckets;
    private final ReplicationMode replication;

    public HeartbeatCalls(
            PdChecks checks,
            PdScheduling cluster,
            StoreDirectory stores,
            HeartbeatStreams streams,
            BucketReports buckets,
            ReplicationMode replication) {
        this.checks = checks;
        this.cluster = cluster;
        this.stores = stores;
        this.streams = streams;
        this.buckets = buckets;
        this.replication = replication;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.forwardedStream(
                        REGIONS,
                        (call, metadata) -> {
                            Optional<WireStream> wire = WireStream.of(call);
                            return ServerCalls
                                    .<byte[], RegionHeartbeatResponse>asyncBidiStreamingCall(
                                            client ->
                                                    streams.opened(
                                                            regions(client, wire),
                                                            StoreReconnects.addressOf(
                                                                    call, metadata)))
                                    .startCall(call, metadata);
                        })
                .forwardedStream(
                        PDGrpc.getReportBucketsMethod(),
                        ServerCalls.asyncClientStreamingCall(this::buckets));
    }

    private RegionHeartbeatStream regions(
            StreamObserver<RegionHeartbeatResponse> client, Optional<WireStream> wire) {
        return new RegionHeartbeatStream(
                checks,
                cluster,
                stores,
                streams,
                replication,
                (ServerCallStreamObserver<RegionHeartbeatResponse>) client,
                wire);
    }

    private StreamObserver<ReportBucketsRequest> buckets(
            StreamObserver<ReportBucketsResponse> client) {
        return new ReportBucketsStream(checks, buckets, client);
    }
}
