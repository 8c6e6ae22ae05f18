package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.cluster.store.MaintenanceRequests.Begin;
import org.pdtoolkit.cluster.store.MaintenanceRequests.Status;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.OutageVerdict;

/**
 * An administrator who restarts one batch of stores at a time: begins their maintenance, stops them
 * when their leaders have moved, starts them, and ends the maintenance when they have caught up.
 * The administrator relies only on PD's responses.
 */
final class RestartOperator extends Client {
    private static final long DURATION = 240 * World.SECOND;

    /** The most by which the clocks of two PD leaders shorten the maintenance. */
    private static final long CLOCK_ERROR = 3 * World.SECOND;

    enum Phase {
        IDLE,
        BEGINNING,
        EVICTING,
        STOPPED,
        CATCHING_UP,
        ENDING
    }

    private final MaintenanceSimulation simulation;
    private final String name;

    Phase phase = Phase.IDLE;
    List<Long> batch = List.of();

    /** Whether the current or last batch has been restarted. */
    boolean restarted;

    /** Whether PD refused the last batch because it holds a majority of some region's voters. */
    boolean tooLarge;

    /** The store that does not start again, or 0. Its maintenance is never ended. */
    long doomed;

    private long startAt;
    private List<Status> seen = List.of();

    RestartOperator(MaintenanceSimulation simulation, String name) {
        super(simulation.world, simulation.members.nodes, 2 * World.SECOND);
        this.simulation = simulation;
        this.name = name;
    }

    /** Tries once to restart the stores. The phase is IDLE again after a refusal. */
    void restart(List<Long> stores) {
        batch = stores;
        restarted = false;
        tooLarge = false;
        phase = Phase.BEGINNING;
    }

    @Override
    protected void next(Node target) {
        switch (phase) {
            case IDLE -> scheduleNext();
            case BEGINNING -> begin();
            case EVICTING -> when(status -> status.progress().leadersMoved(), this::stopStores);
            case STOPPED -> startStores();
            case CATCHING_UP ->
                    when(
                            status -> status.progress().restarted() && status.progress().caughtUp(),
                            this::onCaughtUp);
            case ENDING -> end();
        }
    }

    private <T> void request(
            Function<MaintenanceRequests, CompletableFuture<T>> request,
            BiConsumer<T, Throwable> outcome) {
        ServerProcess leader = simulation.members.leader();
        if (leader == null) {
            scheduleNext();
            return;
        }
        call(
                leader.node,
                () -> request.apply(simulation.requests(leader.node)),
                outcome.andThen((result, failure) -> scheduleNext()));
    }

    private void begin() {
        long expires = world.now() + DURATION - CLOCK_ERROR;
        Begin begin = new Begin(batch, DURATION / World.MILLI, name, List.of());
        request(
                requests -> requests.begin(begin),
                (outcome, failure) -> {
                    if (failure != null) {
                        world.count("begin.outcome unknown");
                    } else if (outcome.refusal() == null) {
                        world.count("begin.granted to " + name);
                        batch.forEach(id -> simulation.mayStop.put(id, expires));
                        phase = Phase.EVICTING;
                    } else {
                        onRefusal(outcome.refusal());
                    }
                });
    }

    private void onRefusal(OutageVerdict verdict) {
        verdict.problems().forEach(problem -> world.count("begin.refused: " + problem.cause()));
        tooLarge = verdict.has(Cause.MAJORITY);
        // An earlier attempt with an unknown outcome may have left records.
        phase = Phase.ENDING;
    }

    /** Runs the action if the list shows that all stores of the batch meet the condition. */
    private void when(Predicate<Status> condition, Runnable action) {
        request(
                MaintenanceRequests::list,
                (list, failure) -> {
                    if (failure == null) {
                        List<Status> ours =
                                list.stream().filter(s -> batch.contains(s.store().id())).toList();
                        world.check(
                                ours.size() == batch.size(),
                                () ->
                                        "the maintenance is gone while "
                                                + phase
                                                + "; before: "
                                                + seen);
                        seen = ours;
                        if (ours.stream().allMatch(condition)) {
                            action.run();
                        }
                    }
                });
    }

    private void stopStores() {
        batch.forEach(simulation.stores::shutDown);
        // Often longer than max-store-down-time.
        startAt = world.now() + world.between(2, 60) * World.SECOND;
        phase = Phase.STOPPED;
    }

    private void startStores() {
        if (world.now() >= startAt) {
            batch = batch.stream().filter(id -> id != doomed).toList();
            batch.forEach(simulation.stores::startAgain);
            phase = Phase.CATCHING_UP;
        }
        scheduleNext();
    }

    private void onCaughtUp() {
        world.check(
                batch.stream().allMatch(simulation.stores.model::hasCaughtUp),
                "a store is listed as caught up too early");
        world.count("store.restarted", batch.size());
        restarted = true;
        phase = Phase.ENDING;
    }

    private void end() {
        batch.forEach(simulation.mayStop::remove);
        request(
                requests -> requests.end(batch, List.of()),
                (ended, failure) -> {
                    if (failure == null) {
                        batch = List.of();
                        phase = Phase.IDLE;
                    }
                });
    }
}
