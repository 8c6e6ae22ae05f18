package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pdtoolkit.tools.simulator.StoreModel;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.SplitID;

/** The simulated TiKV stores and their faults. */
final class Stores implements StoreModel.Connections {
    private static final long TICK = 250 * World.MILLI;
    private static final int STORES_MAX = 9;

    final StoreModel model;
    private final World world;
    private final List<StoreClient> clients = new ArrayList<>();
    private final long heartbeatNanos;
    private Members members;
    private ServerInvariants invariants;
    private boolean frozen;

    Stores(World world) {
        this.world = world;
        model = new StoreModel(() -> world.now() / World.MILLI, this);
        heartbeatNanos = world.between(2 * World.SECOND, 10 * World.SECOND);
    }

    void start(Members pd, ServerInvariants checks) {
        start(pd, checks, world.between(4, 7));
    }

    void start(Members pd, ServerInvariants checks, long count) {
        members = pd;
        invariants = checks;
        for (long left = count; left > 0; left--) {
            add();
        }
        tick();
    }

    /** Starts another store, up to a limit. */
    void scaleOut() {
        if (clients.size() < STORES_MAX) {
            add();
        }
    }

    /** Restarts the stores of which PD has no record, so that they register. */
    void restartUnknown() {
        restart(StoreClient::isUnknownToPd);
    }

    /** Restarts the stores that match. */
    void restart(Predicate<StoreClient> which) {
        for (long id : ids(which.and(client -> !client.isDestroyed()))) {
            client(id).halt();
            client(id).restart();
        }
    }

    /** Stops the store, whose peers then miss the writes to their regions. */
    void shutDown(long id) {
        model.shutDown(id);
        client(id).halt();
    }

    /** Starts a store after {@link #shutDown}. The store needs time to catch up. */
    void startAgain(long id) {
        client(id).restart();
        model.catchUp(id);
    }

    /** Destroys the store, unless fewer than two others would be left. */
    void destroy(long id) {
        if (ids(client -> !client.isDestroyed()).size() > 2) {
            world.count("fault.store destroyed");
            client(id).destroy();
        }
    }

    /** Stops a store that an administrator has declared destroyed. */
    void stopForGood(long id) {
        client(id).destroy();
    }

    /** Starts an empty store. */
    void add() {
        StoreClient client =
                new StoreClient(
                        world, members, model, invariants, clients.size() + 1, heartbeatNanos);
        clients.add(client);
        client.start();
    }

    private void tick() {
        if (frozen) {
            return;
        }
        ServerProcess leader = members.leader();
        if (leader != null) {
            clients.forEach(client -> client.connect(leader));
        }
        model.tick();
        world.at(TICK, "stores", this::tick);
    }

    /** Returns the ids of the stores that match, among those that have an id. */
    List<Long> ids(Predicate<StoreClient> which) {
        return clients.stream().filter(which).map(StoreClient::id).filter(id -> id != 0).toList();
    }

    void injectFault() {
        StoreClient victim = clients.get(world.random.nextInt(clients.size()));
        long nanos = world.logUniform(World.SECOND, 60 * World.SECOND);
        if (victim.id() == 0 || victim.isDestroyed() || model.regions().isEmpty()) {
            return;
        }
        switch (world.random.nextInt(12)) {
            case 0, 1, 2 -> {
                world.count("fault.store restart");
                victim.halt();
                world.at(nanos, "store restart", victim::restart);
            }
            case 3, 4 -> {
                world.count("fault.store isolated");
                victim.isolatedUntil = world.now() + nanos;
            }
            case 5, 6 -> {
                world.count("fault.region heartbeats delayed");
                victim.mutedUntil = world.now() + nanos;
            }
            case 7 -> {
                world.count("fault.slow store");
                model.setSlow(victim.id(), true);
                world.at(nanos, "slow store", () -> model.setSlow(victim.id(), false));
            }
            case 8 -> destroy(victim);
            default -> scaleOut();
        }
    }

    /** Destroys the store and often a second one, so that regions lose their quorum. */
    private void destroy(StoreClient victim) {
        for (StoreClient lost :
                List.of(victim, clients.get(world.random.nextInt(clients.size())))) {
            if (lost.id() != 0) {
                destroy(lost.id());
            }
        }
    }

    /** Delays the region heartbeats of most stores, as if their regions were hibernated. */
    void hibernate() {
        world.count("fault.hibernated regions");
        long until = world.now() + world.between(15, 60) * World.SECOND;
        for (StoreClient client : clients) {
            if (world.chance(0.75)) {
                client.mutedUntil = until;
            }
        }
    }

    /** Disconnects the stores of a zone from PD until {@link #heal}. */
    void isolateZone(String zone) {
        for (StoreClient client : clients) {
            if (client.isInZone(zone)) {
                client.isolatedUntil = Long.MAX_VALUE;
            }
        }
    }

    /** Ends the temporary faults, and adds a store if none is left. */
    void heal() {
        for (StoreClient client : clients) {
            client.isolatedUntil = 0;
            client.mutedUntil = 0;
            if (client.id() != 0) {
                client.restart();
            }
        }
        if (clients.stream().allMatch(StoreClient::isDestroyed)) {
            add();
        }
    }

    /** Sends a heartbeat for every region that has a leader. */
    void reportRegions() {
        ids(client -> true).forEach(id -> model.reportRegions(id, () -> true));
    }

    /** Stops all stores, so that PD's region cache stays as it is. */
    void freeze() {
        frozen = true;
        for (StoreClient client : clients) {
            client.isolatedUntil = Long.MAX_VALUE;
        }
    }

    private StoreClient client(long storeId) {
        for (StoreClient client : clients) {
            if (client.id() == storeId) {
                return client;
            }
        }
        throw new IllegalArgumentException("no store has the id " + storeId);
    }

    @Override
    public boolean isReady(long storeId) {
        StoreClient client = client(storeId);
        return client.isReady() && world.now() >= client.mutedUntil;
    }

    @Override
    public void sendHeartbeat(RegionHeartbeatRequest.Builder heartbeat) {
        client(heartbeat.getLeader().getStoreId()).send(heartbeat);
    }

    @Override
    public void askSplit(long storeId, Region region, int count, Consumer<List<SplitID>> granted) {
        client(storeId).askSplit(region, count, granted);
    }

    @Override
    public void reportSplit(long storeId, List<Region> parts) {
        client(storeId).reportSplit(parts);
    }
}
