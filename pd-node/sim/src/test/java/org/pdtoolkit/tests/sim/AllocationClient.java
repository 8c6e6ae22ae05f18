package org.pdtoolkit.tests.sim;

import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.tso.Timestamps;

/** Takes timestamps, ids and keyspaces, none of which may repeat in any later history. */
final class AllocationClient extends AuditedClient {
    private static final double KEYSPACE_SHARE = 0.08;

    private final ServerInvariants invariants;
    private long lastTimestamp;
    private long timestamps;
    private int keyspaces;

    AllocationClient(World world, Members members, ServerInvariants invariants) {
        super(world, members, World.SECOND);
        this.invariants = invariants;
    }

    /** Returns the number of timestamps received. */
    long timestamps() {
        return timestamps;
    }

    /** Returns the physical part of the latest timestamp, or the true time before the first. */
    long nowMillis() {
        return timestamps == 0 ? world.wallMillis() : Timestamps.physicalMillis(lastTimestamp);
    }

    @Override
    protected void next(Node target) {
        scheduleNext();
        takeTimestamp();
        if (world.chance(0.3)) {
            allocateIds((int) world.between(1, 500), invariants);
        }
        if (world.chance(KEYSPACE_SHARE)) {
            String name = "tenant" + ++keyspaces;
            request(
                    "create keyspace",
                    request -> request.keyspaces().create(OptionalLong.empty(), name, Map.of()));
        }
    }

    private void takeTimestamp() {
        long before = lastTimestamp;
        request(
                "take timestamp",
                request ->
                        CompletableFuture.completedFuture(
                                request.server.driver.allocateTimestamps(1)),
                (timestamp, failure) -> {
                    if (failure == null) {
                        world.check(
                                timestamp > before,
                                () -> "a timestamp repeats: " + timestamp + " after " + before);
                        lastTimestamp = Math.max(lastTimestamp, timestamp);
                        timestamps++;
                    }
                });
    }
}
