package org.pdtoolkit.tests.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * The machines of the members, as the operator and systemd control them. Injects a crash or the
 * loss of a host between and during the operator's steps.
 */
final class Hosts {
    private static final long POLL = 250 * World.MILLI;
    private static final long CALL_TIMEOUT = 5 * World.SECOND;
    private static final double STEP_FAULT_CHANCE = 0.1;
    private static final int STEP_FAULTS_MAX = 4;

    /** Ends a procedure halfway, because its host is lost or a command has failed. */
    static final class Abandoned extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Abandoned() {
            super("abandoned", null, false, false);
        }
    }

    private final World world;
    private final Members members;
    private final Set<Node> disabled = new HashSet<>();
    private final Set<Node> lost = new HashSet<>();
    private final List<String> journal = new ArrayList<>();
    private int stepFaultsLeft = STEP_FAULTS_MAX;

    Hosts(World world, Members members) {
        this.world = world;
        this.members = members;
        members.nodes.forEach(this::manage);
        members.histories.onMemoryLost = this::wipe;
    }

    private void manage(Node node) {
        node.mayStart =
                () ->
                        !disabled.contains(node)
                                && !lost.contains(node)
                                && !members.histories.couldReviveOldCluster(node);
        node.reconnectPeriodically(2 * World.SECOND);
    }

    /** Adds a host with an empty disk and a disabled unit. */
    Node add() {
        Node node = members.add(null);
        disabled.add(node);
        manage(node);
        return node;
    }

    List<Node> all(Predicate<Node> which) {
        return members.nodes.stream().filter(which).toList();
    }

    /** Counts an action, and records it for the message of a failure. */
    void note(String action, Object subject) {
        world.count(action);
        String names =
                subject instanceof Node node
                        ? node.name
                        : subject instanceof List<?> list
                                ? list.stream().map(node -> ((Node) node).name).toList().toString()
                                : subject.toString();
        journal.add(world.now() / World.MILLI + " ms: " + action + " " + names);
    }

    String journal() {
        return String.join("\n", journal);
    }

    // ---- units and machines -------------------------------------------------------------------

    boolean isLost(Node node) {
        return lost.contains(node);
    }

    boolean isEnabled(Node node) {
        return !disabled.contains(node);
    }

    void start(Node node) {
        if (!isLost(node) && node.coldStart != null) {
            disabled.remove(node);
            node.start();
        }
    }

    /** Stops and disables the unit. The unit of a lost host stays as it is. */
    void stop(Node node) {
        if (!isLost(node)) {
            disabled.add(node);
            node.kill();
        }
    }

    /** Cuts off the host's power until {@link #bringBack}. */
    void lose(Node node) {
        lost.add(node);
        node.losePower();
    }

    /** Powers a lost host on. Its member starts if the unit is enabled. */
    void bringBack(Node node) {
        lost.remove(node);
        node.start();
    }

    /** Gives the host an empty disk. The configuration stays. */
    void wipe(Node node) {
        node.kill();
        node.setDisk(new SimulatedDisk());
        if (node.coldStart instanceof Node.Newcomer) {
            node.coldStart =
                    () -> {
                        throw new NodeStartException("--join refuses the name of a member");
                    };
        }
        node.onDataReplaced();
        members.histories.onEmptied(node);
    }

    /** Deletes the files of a running member. Its data is gone as soon as its process ends. */
    void deleteFiles(Node node) {
        members.histories.onFilesDeleted(node);
        try {
            for (Path file : node.disk().files().keySet()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | SimulatedDisk.PowerLoss e) {
            node.kill();
        }
    }

    /** Replaces a lost machine by one with the same address, an empty disk and a disabled unit. */
    void replace(Node node) {
        if (lost.remove(node)) {
            note("operator.replace host", node);
            disabled.add(node);
            wipe(node);
        }
    }

    // ---- waiting ------------------------------------------------------------------------------

    void sleep(long seconds) {
        await(seconds, () -> false);
    }

    /** Waits for the condition, while systemd restarts crashed members. Returns it. */
    boolean await(long seconds, BooleanSupplier condition) {
        long end = world.now() + seconds * World.SECOND;
        while (!condition.getAsBoolean()) {
            if (world.now() >= end) {
                return false;
            }
            world.runFor(POLL);
            all(node -> !node.isRunning() && !node.hasEnded()).forEach(Node::start);
        }
        return true;
    }

    /** Calls a member. Returns empty if the call fails or times out. */
    <T> Optional<T> call(Node node, Function<NodeRuntime, CompletableFuture<T>> request) {
        List<CompletableFuture<T>> sent = new ArrayList<>();
        int life = node.life();
        node.arrive(() -> sent.add(request.apply(node.runtime())));
        long end = world.now() + CALL_TIMEOUT;
        while (node.isRunning() && node.life() == life && world.now() < end) {
            if (!sent.isEmpty() && sent.get(0).isDone()) {
                return Optional.ofNullable(sent.get(0).exceptionally(failure -> null).join());
            }
            world.runFor(20 * World.MILLI);
        }
        return Optional.empty();
    }

    // ---- faults at the operator's steps -------------------------------------------------------

    void stopStepFaults() {
        stepFaultsLeft = 0;
    }

    private boolean takesFault(double chance) {
        return stepFaultsLeft > 0 && world.chance(chance) && stepFaultsLeft-- > 0;
    }

    /**
     * Begins a step of a procedure on the node's host, sometimes with a fault.
     *
     * @throws Abandoned if the host is lost
     */
    void step(String step, Node node) {
        if (!isLost(node) && takesFault(STEP_FAULT_CHANCE)) {
            note("crash at." + step, node);
            switch (world.random.nextInt(4)) {
                case 0 -> node.losePower();
                case 1 -> node.losePowerSoon();
                case 2 -> members.leaderOr(node).losePower();
                default -> {
                    note("host lost at a step", node);
                    lose(node);
                }
            }
        }
        if (isLost(node)) {
            throw new Abandoned();
        }
    }

    /**
     * Runs a command on the disk of a stopped member, sometimes with a power loss in one of its
     * disk operations. The operator then usually repeats the command.
     *
     * @throws Abandoned if the host is lost
     */
    void runTool(String tool, Node node, Runnable command) {
        step(tool, node);
        SimulatedDisk disk = node.disk().afterKill();
        node.setDisk(disk);
        if (takesFault(STEP_FAULT_CHANCE)) {
            disk.losePowerAt(disk.steps() + world.random.nextInt(60));
        }
        try {
            command.run();
        } catch (RuntimeException | SimulatedDisk.PowerLoss e) {
            if (!disk.lostPower() && isDiskError(e)) {
                note("disk error in." + tool, node);
                throw new Abandoned();
            }
            if (!disk.lostPower()) {
                throw e;
            }
        } finally {
            node.setDisk(disk.lostPower() ? Faults.afterPowerLoss(world, disk) : disk.afterKill());
        }
        if (disk.lostPower()) {
            note("power loss in." + tool, node);
            runTool(tool, node, command);
        }
    }

    /** Returns whether the failure is an I/O error or a full disk, which {@link Faults} injects. */
    private static boolean isDiskError(Throwable failure) {
        String text = String.valueOf(failure.getMessage());
        return text.endsWith("Input/output error")
                || text.endsWith("No space left on device")
                || (failure.getCause() != null && isDiskError(failure.getCause()));
    }
}
