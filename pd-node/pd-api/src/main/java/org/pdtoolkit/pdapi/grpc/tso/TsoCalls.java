package org.pdtoolkit.pdapi.grpc.tso;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.port.WireStream;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** The {@code Tso} RPC; see {@link TsoStream}. Thread-safe and non-blocking. */
public final class TsoCalls implements PdCalls {
    /**
     * Performance options for TSO streams.
     *
     * @param fastPath whether ordinary requests are served directly from the HTTP/2 stream,
     *     bypassing gRPC
     * @param throttleHeartbeats whether such requests slow down region heartbeat processing, to
     *     keep TSO latency low
     */
    public record Tuning(boolean fastPath, boolean throttleHeartbeats) {}

    private final PdCluster cluster;
    private final PdTimestamps timestamps;
    private final PdDatacentres datacentres;
    private final LeaderChange change;
    private final ScheduledExecutorService timer;
    private final TsoCounters counters;
    private final Tuning tuning;
    private final Function<Member, Channel> channels;
    private final Set<TsoStream> served = ConcurrentHashMap.newKeySet();
    private final Headers headers = new Headers();

    /**
     * Creates the handler.
     *
     * @param timer schedules the retries of requests that must wait; these tasks are short
     * @param channels returns the channel to the next leader
     */
    public TsoCalls(
            PdCluster cluster,
            PdTimestamps timestamps,
            PdDatacentres datacentres,
            LeaderChange change,
            ScheduledExecutorService timer,
            TsoCounters counters,
            Tuning tuning,
            Function<Member, Channel> channels) {
        this.channels = channels;
        change.onSuccessor(() -> served.forEach(TsoStream::onSuccessor));
        this.cluster = cluster;
        this.timestamps = timestamps;
        this.datacentres = datacentres;
        this.change = change;
        this.timer = timer;
        this.counters = counters;
        this.tuning = tuning;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.forwardedStream(
                PDGrpc.getTsoMethod(),
                (call, metadata) -> {
                    Optional<WireStream> wire =
                            tuning.fastPath() ? WireStream.of(call) : Optional.empty();
                    if (tuning.throttleHeartbeats()) {
                        wire.ifPresent(WireStream::prioritize);
                    }
                    return ServerCalls.<TsoRequest, TsoResponse>asyncBidiStreamingCall(client ->
                                    stream(client, wire, new TsoRelay(channels, call, metadata)))
                            .startCall(call, metadata);
                });
    }

    /** Ends the idle streams of the clients with these addresses. */
    public void endStreams(Set<SocketAddress> connections, Status status) {
        served.forEach(stream -> stream.endIfOn(connections, status));
    }

    private StreamObserver<TsoRequest> stream(
            StreamObserver<TsoResponse> client, Optional<WireStream> wire, TsoRelay relay) {
        return new TsoStream(
                cluster,
                timestamps,
                datacentres,
                change,
                headers,
                timer,
                counters,
                (ServerCallStreamObserver<TsoResponse>) client,
                wire,
                relay,
                served);
    }
}
