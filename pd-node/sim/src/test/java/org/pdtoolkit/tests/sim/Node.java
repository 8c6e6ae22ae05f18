package org.pdtoolkit.tests.sim;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.kv.Identity;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.Worker;
import org.pdtoolkit.member.loop.Workers;
import org.pdtoolkit.member.peer.PeerHandler;
import org.pdtoolkit.member.peer.PeerIdentity;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * One simulated member. Everything from {@link NodeRuntime} and {@link PlacementDriver} down to the
 * storage files is production code. Only their environment is simulated.
 *
 * <p>Each start of the process is a new <em>life</em>. Tasks from an earlier life are ignored, or
 * throw {@link Killed} when they return from a blocking call.
 */
final class Node {
    /** Unwinds the tasks that were running when the process died. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("killed", null, false, false);
        }
    }

    /** Scheduling state of one simulated worker thread of the running process. */
    private static final class Slot {
        private final String name;
        private final Worker worker;
        private boolean scheduled;
        private boolean busy;

        Slot(String name, Worker worker) {
            this.name = name;
            this.worker = worker;
        }
    }

    private static final Runnable NOTHING = () -> {};

    final int number;
    final String name;
    final SimulationOptions options;
    private final World world;
    private final Network network;
    private final MemberObserver observer;
    private final List<Slot> slots = new ArrayList<>();
    private final Deque<Runnable> ownerTasks = new ArrayDeque<>();
    private final List<Runnable> deferred = new ArrayList<>();

    PeerHandler handler;
    ColdStart coldStart;
    boolean forceNewCluster;

    /** The host name in the node's URLs. */
    String address;

    /** Returns false while the operator or a lost host keeps the process from starting. */
    BooleanSupplier mayStart = () -> true;

    private long startedAs;
    private String exitCause;
    private SimulatedDisk disk = new SimulatedDisk();
    private NodeRuntime runtime;
    private PlacementProcess placement;
    private int life;
    private long startedAt;
    private boolean running;
    private boolean starting;
    private boolean damaged;
    private boolean lost;
    private boolean ended;
    private int pauses;
    private boolean ownerBusy;
    private long ownerSteps;
    private boolean observing;

    /** Adds services to each new process, before its PD leader election starts. */
    Runnable wiring = () -> {};

    /** The settings of the current or last process. */
    MemberSettings settings = MemberSettings.DEFAULTS;

    long placementTickNanos = 10 * World.MILLI;

    /** The speed of this member's clock relative to simulated time. */
    double clockRate = 1;

    long wallOffsetMillis;

    /** The probability that a disk operation is slow, and its maximum duration. */
    double slowDisk;

    long slowDiskMax = 1;

    /** The minimum duration of a log write. */
    long logWriteNanos;

    /** When the stalled disk responds again. */
    private long stuckUntil;

    /** The probability that a PD thread (leader election, TSO) stalls when it reads the clock. */
    double stalls;

    Node(
            World world,
            Network network,
            MemberObserver observer,
            SimulationOptions options,
            int number,
            String name,
            ColdStart coldStart) {
        this.world = world;
        this.network = network;
        this.observer = observer;
        this.options = options;
        this.number = number;
        this.name = name;
        this.coldStart = coldStart;
        address = name;
    }

    int life() {
        return life;
    }

    /** Returns when the current process started. */
    long startedAt() {
        return startedAt;
    }

    boolean isRunning() {
        return running && !starting;
    }

    boolean isPaused() {
        return pauses > 0;
    }

    /** Returns whether the node failed permanently because its disk is damaged. */
    boolean isLost() {
        return lost;
    }

    /** Returns whether the node exited because it was removed or refused to start. */
    boolean hasEnded() {
        return ended;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Returns the member id, or 0 for an initial member that has not started yet. */
    long memberId() {
        long joining = coldStart instanceof Newcomer newcomer ? newcomer.joining.self().id() : 0;
        return startedAs == 0 ? joining : startedAs;
    }

    NodeRuntime runtime() {
        return runtime;
    }

    /** Returns the store that clients of this member use. */
    ReplicatedKv kv() {
        return options.mutation().clients(runtime.etcd().as(Identity.ANONYMOUS));
    }

    PlacementDriver driver() {
        return placement.driver;
    }

    PlacementProcess placement() {
        return placement;
    }

    SimulatedDisk disk() {
        return disk;
    }

    /** Returns whether the node would issue a timestamp now. */
    boolean serving() {
        if (!isRunning() || isPaused()) {
            return false;
        }
        observing = true;
        boolean serving = driver().serving();
        observing = false;
        return serving;
    }

    // ---- process start and exit ---------------------------------------------------------------

    void start() {
        if (running || lost || !mayStart.getAsBoolean()) {
            return;
        }
        int mine = ++life;
        running = true;
        starting = true;
        startedAt = world.now();
        settings = options.settings().next();
        try {
            Environment environment = new SimulatedEnvironment();
            runtime =
                    NodeRuntime.open(
                            options.nodeOptions(this),
                            coldStart,
                            failure -> fail(mine, failure),
                            environment);
            placement = placement(mine);
            startedAs = runtime.consensus().memberId();
            observer.onStart(this);
            wiring.run();
            runtime.start();
            ended &= mine != life;
            driver().start();
            runtime.watchThread("cluster", () -> ownerSteps);
            runtime.onStuckTransfer(
                    (heir, thread, millis) -> driver().noteStuckTransfer(heir, thread, millis));
            runtime.onElection(() -> own(mine, placement::tick));
            world.at(placementTickNanos, "placement", () -> placementTick(mine));
            pokeWorkers();
        } catch (RuntimeException | Error | java.net.BindException e) {
            fail(mine, e);
        }
        starting = false;
        checkPower();
    }

    private PlacementProcess placement(int mine) {
        TimeSource time =
                new TimeSource() {
                    @Override
                    public long monotonicNanos() {
                        maybeStall();
                        return monotonic();
                    }

                    @Override
                    public long wallMillis() {
                        return Node.this.wallMillis();
                    }
                };
        return new PlacementProcess(world, network, this, time, task -> own(mine, task));
    }

    /** Kills the process. Unsynced writes survive. */
    void kill() {
        if (running) {
            world.count("fault.kill");
            end(disk.afterKill());
        }
    }

    /** Kills the process and never starts it again. */
    void retire() {
        kill();
        lost = true;
    }

    /** Cuts the power. Any subset of the unsynced writes may survive. */
    void losePower() {
        if (running) {
            world.count("fault.power loss");
            end(Faults.afterPowerLoss(world, disk));
        }
    }

    /** Schedules a power loss during one of the next disk operations. */
    void losePowerSoon() {
        disk.losePowerAt(disk.steps() + 1 + world.random.nextInt(30));
    }

    private void end(SimulatedDisk left) {
        disk = left;
        life++;
        running = false;
        pauses = 0;
        slots.clear();
        ownerTasks.clear();
        ownerBusy = false;
        deferred.clear();
        stuckUntil = 0;
        observer.onEnd(this);
    }

    private void fail(int mine, Throwable failure) {
        if (mine != life || failure instanceof Killed || disk.lostPower()) {
            return;
        }
        if (failure instanceof AssertionError broken) {
            throw broken;
        }
        if (failure instanceof StorageException.Corrupt && observer.hasLostFiles(this)) {
            // The thread ends, and the process stays.
            runtime.onFatal(failure);
            return;
        }
        boolean explained =
                failure instanceof StorageException.Failed
                        || failure instanceof StorageException.Full
                        || (damaged
                                && (failure instanceof StorageException
                                        || failure instanceof NodeStartException));
        if (!explained && observer.mayExit(this, failure)) {
            ended = true;
            exitCause = failure.getMessage();
            end(disk.afterKill());
            return;
        }
        if (!explained) {
            AssertionError error = world.violation(name + " gave up: " + failure);
            error.initCause(failure);
            throw error;
        }
        if (damaged) {
            world.count("node.refused its damaged disk");
            lost = true;
        } else {
            world.count("node.gave up on a disk error");
        }
        end(disk.afterKill());
    }

    /** Kills the simulated process if the disk lost power during the preceding call. */
    private void checkPower() {
        if (running && disk.lostPower()) {
            world.count("fault.power loss in a disk step");
            end(Faults.afterPowerLoss(world, disk));
        }
    }

    /** Flips one bit on the disk of a stopped member. */
    void damage() {
        damaged |= Faults.flipBit(world, disk);
    }

    /** Gives the stopped node another disk, or the same one after a tool has changed it. */
    void setDisk(SimulatedDisk other) {
        disk = other;
    }

    /** Called when the data of the stopped node was erased or replaced. */
    void onDataReplaced() {
        damaged = false;
        lost = false;
        ended = false;
    }

    Path dataDir() {
        return disk.path("/data");
    }

    // ---- running ------------------------------------------------------------------------------

    /**
     * Runs a network or timer task, or defers it while the process is paused. Drops the task if the
     * process has died since the task was created.
     *
     * @param mine the number of the process start that created the task
     */
    void enter(int mine, Runnable task) {
        if (mine != life || !isRunning()) {
            return;
        }
        if (isPaused() || !deferred.isEmpty()) {
            deferred.add(() -> enter(mine, task));
            return;
        }
        call(mine, task);
    }

    private void call(int mine, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            fail(mine, e);
        }
        if (mine == life) {
            checkPower();
            pokeWorkers();
        }
    }

    /**
     * Periodically reconnects to the peers, so that this node learns if it was removed from the
     * cluster. Old connections may stay open.
     */
    void reconnectPeriodically(long period) {
        world.at(
                world.between(period / 2, period),
                "greeting",
                () -> {
                    arrive(() -> network.reconnect(this));
                    reconnectPeriodically(period);
                });
    }

    /**
     * Checks that this member was still allowed to serve a request, that is, had not been removed
     * from the cluster.
     *
     * @param asked the time at which the request was sent
     */
    void checkMayServe(long asked) {
        observer.onServed(this, asked);
    }

    /** Delivers an external event. The event is dropped if the node is down. */
    void arrive(Runnable task) {
        enter(life, task);
    }

    private void pokeWorkers() {
        int mine = life;
        for (Slot slot : slots) {
            if (!slot.scheduled && !slot.busy && !isPaused() && slot.worker.hasWork()) {
                slot.scheduled = true;
                long delay = world.between(1_000, 50 * World.MICRO);
                world.at(delay, "worker", () -> turn(mine, slot));
            }
        }
    }

    private void turn(int mine, Slot slot) {
        slot.scheduled = false;
        if (mine != life || slot.busy || isPaused()) {
            return;
        }
        slot.busy = true;
        call(
                mine,
                () -> {
                    slot.worker.runOnce();
                    slot.busy = false;
                });
    }

    private void every(int mine, long nanos, Runnable task) {
        // A timer that was due during a pause fires once when the process resumes.
        Runnable fire =
                () -> {
                    task.run();
                    every(mine, nanos, task);
                };
        world.at(nanos, "timer", () -> enter(mine, fire));
    }

    private void own(int mine, Runnable task) {
        if (mine == life) {
            ownerTasks.add(task);
            world.at(world.between(0, 20 * World.MICRO), "owner", () -> runOwner(mine));
        }
    }

    private void runOwner(int mine) {
        while (mine == life && !ownerTasks.isEmpty() && !ownerBusy && !isPaused()) {
            asOwner(mine, ownerTasks.poll());
        }
    }

    private void asOwner(int mine, Runnable task) {
        ownerBusy = true;
        call(
                mine,
                () -> {
                    task.run();
                    ownerSteps++;
                    ownerBusy = false;
                });
    }

    private void placementTick(int mine) {
        if (mine != life) {
            return;
        }
        world.at(placementTickNanos, "placement", () -> placementTick(mine));
        if (!ownerBusy && !isPaused()) {
            asOwner(mine, placement::tick);
            runOwner(mine);
        }
    }

    // ---- time ---------------------------------------------------------------------------------

    long monotonic() {
        return (long) (world.now() * clockRate) + number * 1_000 * World.SECOND;
    }

    long wallMillis() {
        return world.wallMillis() + wallOffsetMillis;
    }

    /** Pauses the whole process for the given time. */
    void pause(long nanos) {
        int mine = life;
        pauses++;
        world.at(
                nanos,
                "resume",
                () -> {
                    if (mine == life && --pauses == 0) {
                        resume(mine);
                    }
                });
    }

    private void resume(int mine) {
        List<Runnable> missed = List.copyOf(deferred);
        deferred.clear();
        missed.forEach(Runnable::run);
        if (mine == life) {
            pokeWorkers();
            runOwner(mine);
        }
    }

    /** Blocks the caller, a thread of this member, for {@code nanos}. */
    private void block(long nanos) {
        int mine = life;
        if (nanos > 0 && world.mayBlock() && !starting) {
            world.runFor(nanos);
            while (mine == life && isPaused()) {
                world.runFor(World.MILLI);
            }
        }
        if (mine != life) {
            throw new Killed();
        }
    }

    /** Blocks the caller for as long as one operation of the disk takes. */
    void diskTakesTime() {
        if (stuckUntil > world.now()) {
            block(stuckUntil - world.now());
        } else if (slowDisk > 0 && world.chance(slowDisk)) {
            block(world.logUniform(World.MICRO, slowDiskMax));
        }
    }

    void logWriteTakesTime() {
        block(logWriteNanos);
    }

    void stickDisk(long nanos) {
        stuckUntil = world.now() + nanos;
    }

    /** Blocks or releases the "cluster" thread or a worker, between two of its tasks. */
    void setBlocked(String thread, boolean blocked) {
        if (thread.equals("cluster")) {
            ownerBusy = blocked;
        }
        slots.stream().filter(slot -> slot.name.equals(thread)).forEach(s -> s.busy = blocked);
    }

    private void maybeStall() {
        if (!observing && stalls > 0 && world.chance(stalls)) {
            world.count("fault.stalled thread");
            block(world.logUniform(World.MILLI, 8 * World.SECOND));
        }
    }

    /** Tells a member with an empty data directory to join an existing cluster. */
    record Newcomer(Joining joining) implements ColdStart {
        @Override
        public Origin origin() {
            return joining;
        }
    }

    private final class SimulatedEnvironment implements Environment, Workers {
        private final int mine = life;
        private boolean timerStopped;

        @Override
        public long monotonicNanos() {
            return monotonic();
        }

        @Override
        public long wallMillis() {
            return Node.this.wallMillis();
        }

        @Override
        public long seed() {
            return world.random.nextLong();
        }

        @Override
        public Storage openStorage(NodeOptions node) {
            StorageChoice choice = node.storage();
            Storage opened = options.provider().openUnchanged(node.dataDir(), choice.options());
            try {
                return ObservedStorage.of(Node.this, options.mutation().storage(opened), observer);
            } catch (StorageException.Corrupt e) {
                opened.close();
                throw e;
            }
        }

        @Override
        public PeerNetwork network(PeerIdentity self, PeerHandler peers, NodeOptions node) {
            return network.port(Node.this, self, peers);
        }

        @Override
        public Workers workers() {
            return this;
        }

        @Override
        public Runnable start(String worker, Worker work) {
            slots.add(new Slot(worker, work));
            return NOTHING;
        }

        @Override
        public void every(int millis, Runnable task) {
            Runnable tick = () -> (timerStopped ? NOTHING : task).run();
            // Randomize the phase, so that the timers of different members are not synchronized.
            world.at(
                    world.between(0, millis * World.MILLI),
                    "timers start",
                    () -> Node.this.every(mine, millis * World.MILLI, tick));
        }

        @Override
        public void after(int millis, Runnable task) {
            world.at(millis * World.MILLI, "timer", () -> enter(mine, task));
        }

        @Override
        public void stopTimer() {
            timerStopped = true;
        }

        @Override
        public void await(CompletableFuture<?> done) {
            while (!done.isDone()) {
                if (slots.stream().filter(slot -> slot.busy).count() > 1 || !world.mayBlock()) {
                    // Kill the simulated process to break a deadlock of the simulator: all
                    // simulated threads share one call stack, so the awaited worker cannot resume
                    // until this call returns.
                    world.count("fault.kill in a knot");
                    end(disk.afterKill());
                    throw new Killed();
                }
                block(World.MICRO * 10);
            }
        }
    }

    @Override
    public String toString() {
        return name
                + (running ? "" : " down")
                + (settings.equals(MemberSettings.DEFAULTS) ? "" : " " + settings)
                + (lost ? " lost" : "")
                + (ended ? " ended (" + exitCause + ")" : "")
                + (isPaused() ? " paused" : "")
                + (running
                        ? " applied="
                                + runtime.appliedIndex()
                                + " term="
                                + runtime.consensus().term()
                                + " leads="
                                + runtime.consensus().leading()
                                + " serving="
                                + serving()
                        : "");
    }
}
