package org.pdtoolkit.tests.sim;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;

/**
 * Keeps a key alive with a lease, and checks that the key exists as long as renewals succeed in
 * time.
 *
 * <p>After a successful renewal, the key must exist for one TTL from when the renewal was sent,
 * measured on the slowest clock.
 */
final class LeaseClient extends Client {
    private static final double CLOCK_MARGIN = 0.97;

    private final int number;

    /**
     * The key attached to the current lease. Each lease uses a new key, because a write for an
     * earlier lease may still be in flight.
     */
    private Bytes key;

    private long lease;
    private boolean attached;
    private long goodUntil;

    LeaseClient(World world, List<Node> nodes, int number) {
        super(world, nodes, 300 * World.MILLI);
        this.number = number;
    }

    @Override
    protected void next(Node target) {
        if (lease == 0) {
            grant(target);
        } else if (!attached) {
            attach(target);
        } else if (world.chance(0.5)) {
            look(target);
        } else if (world.chance(0.03)) {
            forget();
            scheduleNext();
        } else {
            renew(target);
        }
    }

    private void forget() {
        lease = 0;
        attached = false;
    }

    private void grant(Node target) {
        this.<ReplicatedKv.Lease>call(
                target,
                () -> target.kv().leaseGrant(0, world.between(1, 5)),
                (granted, failure) -> {
                    if (failure == null) {
                        lease = granted.id();
                        key = Bytes.utf8("leased" + number + '/' + lease);
                        goodUntil = 0;
                    }
                    scheduleNext();
                });
    }

    private void attach(Node target) {
        // Build the request now, because the lease and key may change before it is delivered.
        Op.Put put = Op.Put.of(key, Bytes.ofLong(lease), lease);
        this.<OpResult.Put>call(
                target,
                () -> target.kv().put(put),
                (result, failure) -> {
                    if (failure == null) {
                        attached = true;
                    } else {
                        forget();
                    }
                    scheduleNext();
                });
    }

    private void renew(Node target) {
        long start = world.now();
        long id = lease;
        this.<ReplicatedKv.Lease>call(
                target,
                () -> target.kv().leaseKeepAlive(id),
                (renewed, failure) -> {
                    if (failure == null && renewed.ttl() > 0) {
                        world.count("op.renewals");
                        long good = (long) (renewed.ttl() * World.SECOND * CLOCK_MARGIN);
                        goodUntil = Math.max(goodUntil, start + good);
                    } else if (failure == null) {
                        world.check(world.now() > goodUntil, "lease gone before its time");
                        forget();
                    }
                    scheduleNext();
                });
    }

    private void look(Node target) {
        Op.Range range = Op.Range.of(key);
        this.<OpResult.Range>call(
                target,
                () -> target.kv().range(range),
                (result, failure) -> {
                    if (failure == null) {
                        boolean there = result.first() != null && result.first().lease() == lease;
                        world.check(
                                there || world.now() > goodUntil,
                                "the key of a renewed lease is gone");
                        if (!there) {
                            forget();
                        }
                    }
                    scheduleNext();
                });
    }
}
