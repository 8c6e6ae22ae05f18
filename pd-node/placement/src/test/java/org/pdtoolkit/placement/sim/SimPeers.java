package org.pdtoolkit.placement.sim;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.driver.PlacementDriver;

/** Simulates calls between members. Requests and responses may be delayed, lost or reordered. */
final class SimPeers implements AllocatorPeers {
    private static final long TIMEOUT_NANOS = World.SECOND;

    private final World world;
    private final SimRaft raft;
    private final SimNode from;

    SimPeers(World world, SimRaft raft, SimNode from) {
        this.world = world;
        this.raft = raft;
        this.from = from;
    }

    @Override
    public CompletableFuture<SyncResult> syncMaxTimestamp(Member target, long timestamp) {
        return call(target, driver -> driver.syncMaxTimestamp(timestamp));
    }

    @Override
    public CompletableFuture<Registration> registerAllocator(Member leader, String datacentre) {
        return call(leader, driver -> driver.registerAllocator(datacentre));
    }

    private <T> CompletableFuture<T> call(
            Member target, Function<PlacementDriver, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        SimNode to =
                raft.nodes().stream()
                        .filter(node -> node.id == target.id())
                        .findFirst()
                        .orElseThrow();
        world.at(TIMEOUT_NANOS, () -> from.onNetwork(() -> fail(answer)));
        world.at(
                latency(),
                () -> {
                    if (!lost(to)) {
                        to.onNetwork(() -> serve(to, request, answer));
                    }
                });
        return answer;
    }

    private <T> void serve(
            SimNode to,
            Function<PlacementDriver, CompletableFuture<T>> request,
            CompletableFuture<T> answer) {
        var unused =
                to.call(() -> request.apply(to.driver()))
                        .whenComplete((result, failure) ->
                                world.at(
                                        latency(),
                                        () -> {
                                            if (!lost(to)) {
                                                from.onNetwork(() -> pass(answer, result, failure));
                                            }
                                        }));
    }

    private static <T> void pass(CompletableFuture<T> answer, T result, Throwable failure) {
        if (failure == null) {
            answer.complete(result);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    private static void fail(CompletableFuture<?> answer) {
        answer.completeExceptionally(
                new PlacementException(PlacementError.STORE, "no answer in time"));
    }

    private boolean lost(SimNode to) {
        return to.cut || from.cut || to.down || from.down || world.chance(from.chaos * 0.02);
    }

    private long latency() {
        double chaos = Math.max(from.chaos, 0);
        return from.peerDelayNanos
                + (chaos > 0 ? world.between(World.MILLI / 10, 5 * World.MILLI) : World.MILLI / 2);
    }
}
