package org.pdtoolkit.tests.sim;

import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * A simulated client of the Tso service. Like PD's clients, it keeps its stream until that fails,
 * so its requests reach former leaders, which hold and relay them.
 */
final class TsoClient extends Client {
    private final TsoHistory history = new TsoHistory();
    private final String datacentre;
    private Node member;
    private PlacementProcess.TsoCall stream;

    /**
     * @param datacentre the datacentre for local timestamps, or empty for global ones
     */
    TsoClient(World world, List<Node> nodes, String datacentre) {
        super(world, nodes, (datacentre.isEmpty() ? 20 : 60) * World.MILLI);
        this.datacentre = datacentre;
    }

    TsoHistory history() {
        return history;
    }

    @Override
    protected void next(Node asked) {
        boolean global = datacentre.isEmpty();
        if (stream == null || !stream.isOpen() || world.chance(0.05)) {
            member =
                    global && world.chance(0.8)
                            ? nodes.stream().filter(Node::serving).findFirst().orElse(asked)
                            : asked;
            stream =
                    member.isRunning() && (global || member.settings.localTso())
                            ? member.placement().openTso(new Metadata())
                            : null;
        }
        if (stream == null) {
            scheduleNext();
            return;
        }
        long start = world.now();
        // The timestamps of a local batch are not consecutive, which the history assumes.
        int count = global ? (int) world.between(1, world.chance(0.05) ? 1 << 18 : 10) : 1;
        PlacementProcess.TsoCall used = stream;
        Node target = member;
        this.<TsoResponse>call(
                target,
                () -> ask(target, used, count),
                (response, failure) -> {
                    if (failure == null) {
                        long last =
                                response.getTimestamp().getPhysical() << 18
                                        | response.getTimestamp().getLogical();
                        history.add(start, world.now(), last - count + 1, last);
                    } else {
                        stream = null;
                    }
                    scheduleNext();
                });
    }

    private CompletableFuture<TsoResponse> ask(
            Node target, PlacementProcess.TsoCall call, int count) {
        if (!call.isOpen()) {
            return CompletableFuture.failedFuture(Status.UNAVAILABLE.asException());
        }
        TsoRequest.Builder request =
                TsoRequest.newBuilder().setCount(count).setDcLocation(datacentre);
        request.getHeaderBuilder().setClusterId(target.driver().clusterId());
        CompletableFuture<TsoResponse> response = call.ask(request.build());
        if (!response.isDone() && !target.driver().promoted()) {
            response.thenRun(() -> world.count("op.tso held"));
        }
        return response;
    }

    /**
     * A removed member may still relay a response. {@link Simulation} checks after every event that
     * it allocates no global timestamps itself.
     */
    @Override
    protected boolean isService(Object result) {
        return false;
    }
}
