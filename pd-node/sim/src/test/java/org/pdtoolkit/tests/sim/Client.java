package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;

/** A simulated client that sends one request at a time, and switches members after a failure. */
abstract class Client {
    private static final long PATIENCE = 2 * World.SECOND;
    private static final long DELAY_MAX = 2 * World.MILLI;
    private static final double WANDERS = 0.1;

    protected final World world;
    protected final List<Node> nodes;
    private final long pause;
    private Node node;
    private boolean stopped;

    /**
     * @param pause the maximum time between a response and the next request
     */
    Client(World world, List<Node> nodes, long pause) {
        this.world = world;
        this.nodes = nodes;
        this.pause = pause;
        this.node = anyNode();
    }

    private Node anyNode() {
        return nodes.get(world.random.nextInt(nodes.size()));
    }

    void start() {
        stopped = false;
        scheduleNext();
    }

    void stop() {
        stopped = true;
    }

    /** Sends the next request. Its completion must call {@link #scheduleNext}. */
    protected abstract void next(Node target);

    protected final void scheduleNext() {
        world.at(
                world.between(World.MILLI / 10, pause),
                "client",
                () -> {
                    if (!stopped) {
                        if (world.chance(WANDERS)) {
                            node = anyNode();
                        }
                        next(node);
                    }
                });
    }

    /** Calls a member over a network that delays messages but does not drop them. */
    protected final <T> void call(
            Node target, Supplier<CompletableFuture<T>> request, BiConsumer<T, Throwable> outcome) {
        boolean[] over = {false};
        BiConsumer<T, Throwable> once =
                (result, failure) -> {
                    if (!over[0]) {
                        over[0] = true;
                        if (failure != null) {
                            node = anyNode();
                        }
                        outcome.accept(result, failure == null ? null : cause(failure));
                    }
                };
        long asked = world.now();
        world.at(delay(), "request", () -> target.arrive(() -> send(target, request, asked, once)));
        world.at(
                PATIENCE,
                "patience",
                () -> {
                    // Create the timeout exception only if the call is still pending. Most calls
                    // have completed, and creating a stack trace is expensive.
                    if (!over[0]) {
                        once.accept(null, new IllegalStateException("no answer"));
                    }
                });
    }

    private <T> void send(
            Node target,
            Supplier<CompletableFuture<T>> request,
            long asked,
            BiConsumer<T, Throwable> outcome) {
        int life = target.life();
        var unused =
                request.get()
                        .whenComplete((result, failure) -> {
                            if (life == target.life()) {
                                if (failure == null && isService(result)) {
                                    target.checkMayServe(asked);
                                }
                                world.at(delay(), "answer", () -> outcome.accept(result, failure));
                            }
                        });
    }

    /** Returns false for a response that any member may send, because it only refuses. */
    protected boolean isService(Object result) {
        return true;
    }

    private long delay() {
        return world.between(World.MICRO, DELAY_MAX);
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    /** Returns whether a request with this failure may have taken effect, or may still do so. */
    protected final boolean outcomeUnknown(Throwable failure) {
        if (failure instanceof KvException refused) {
            if (refused.error() == KvError.NO_SPACE) {
                world.count("op.refused by the quota");
            }
            return refused.error().outcomeUnknown();
        }
        if (failure instanceof PlacementException refused) {
            return refused.error() == PlacementError.STORE;
        }
        return true;
    }
}
