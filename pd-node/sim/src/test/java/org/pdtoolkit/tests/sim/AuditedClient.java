package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;

/**
 * A client that calls the classes of {@code cluster} as PD's endpoints do, and checks that a
 * refused request changes nothing.
 */
abstract class AuditedClient extends Client {
    protected final Members members;

    AuditedClient(World world, Members members, long pause) {
        super(world, members.nodes, pause);
        this.members = members;
    }

    protected final <T> T any(List<T> choices) {
        return world.any(choices);
    }

    protected final void allocateIds(int count, ServerInvariants invariants) {
        request(
                "allocate ids",
                request -> request.server.driver.allocateIds(count),
                (last, failure) -> {
                    if (failure == null) {
                        invariants.onIds(
                                last - count + 1, last, "a client at " + world.now() + " ns");
                    }
                });
    }

    /** Sends a request whose outcome the client does not need. */
    protected final <T> void request(
            String name, Function<AuditedRequest, CompletableFuture<T>> action) {
        request(name, action, (result, failure) -> {});
    }

    /** Sends a request to the leader. Counts its successes and refusals under {@code name}. */
    protected final <T> void request(
            String name,
            Function<AuditedRequest, CompletableFuture<T>> action,
            BiConsumer<T, Throwable> outcome) {
        ServerProcess leader = members.leader();
        if (leader == null) {
            PlacementException none = new PlacementException(PlacementError.NOT_LEADER, "none");
            world.at(0, "no leader", () -> outcome.accept(null, none));
            return;
        }
        Node target = leader.node;
        call(
                target,
                () -> execute(name, new AuditedRequest(members.process(target)), action),
                outcome);
    }

    private <T> CompletableFuture<T> execute(
            String name,
            AuditedRequest request,
            Function<AuditedRequest, CompletableFuture<T>> action) {
        if (!request.server.driver.serving() || !request.server.driver.bootstrapped()) {
            return CompletableFuture.failedFuture(
                    new PlacementException(PlacementError.NOT_LEADER, "not leader"));
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(action)
                .whenComplete((result, failure) -> check(name, request, failure));
    }

    private void check(String name, AuditedRequest request, Throwable failure) {
        Throwable cause = failure == null ? null : KvException.unwrapped(failure);
        if (!request.server.isAlive()) {
            return;
        }
        if (cause == null) {
            world.count("ok." + name);
        } else if (AuditedRequest.isRefusal(cause)) {
            world.count("refused." + name);
            world.check(
                    request.changed() == null,
                    () ->
                            "a refused request changed "
                                    + request.changed()
                                    + ": "
                                    + name
                                    + ": "
                                    + cause);
        } else if (cause instanceof ApiException) {
            world.count("incomplete." + name);
        } else if (!(cause instanceof PlacementException || cause instanceof KvException)) {
            world.violation("internal error in " + name + ": " + cause).addSuppressed(cause);
        }
    }
}
