package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.tests.process.DelayProxy;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.StallingDisk;

/**
 * A fault that {@link StabilityBench} injects into all clusters at the same time.
 *
 * @param amount busy processes for CPU, and milliseconds for the other kinds: the longest stall,
 *     the length of a pause, or the longest delay
 */
record StabilityCase(String name, Kind kind, int amount) {
    private static final Pattern NAME =
            Pattern.compile("(cpu|fsync|pause|rtt|delay)-([1-9][0-9]{0,4})");
    private static final int BUSY_PROCESSES_MAX = 200;
    private static final double LOSS = 0.01;

    /** The time between two pauses, in which both servers return to a steady state. */
    private static final int PAUSE_INTERVAL_MILLIS = 5_000;

    enum Kind {
        CPU,
        FSYNC,
        PAUSE,
        /** The round-trip time between members varies. */
        RTT,
        /** The one-way delay between members varies. */
        DELAY
    }

    /**
     * Parses a name such as {@code pause-1500}.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    static StabilityCase parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "invalid case '"
                            + name
                            + "': expected cpu-N, fsync-MS, pause-MS, rtt-MS or delay-MS");
        }
        Kind kind = Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT));
        int amount = Integer.parseInt(parts.group(2));
        if (kind == Kind.CPU && amount > BUSY_PROCESSES_MAX) {
            throw new IllegalArgumentException(
                    "invalid case '" + name + "': expected at most cpu-" + BUSY_PROCESSES_MAX);
        }
        return new StabilityCase(name, kind, amount);
    }

    boolean affectsLinks() {
        return kind == Kind.RTT || kind == Kind.DELAY;
    }

    /**
     * Injects the fault for about {@code length}. The schedule depends only on the arguments.
     *
     * @param disk the disk of all members; used only by FSYNC
     */
    void inject(List<StabilitySide> sides, StallingDisk disk, Duration length, long seed)
            throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        switch (kind) {
            case CPU -> starve(length);
            case FSYNC -> stall(disk, length, random);
            case PAUSE -> pause(sides, length, random);
            case RTT -> delay(sides, length, amount / 2);
            case DELAY -> delay(sides, length, amount);
        }
    }

    /**
     * Runs busy processes that exit by themselves. As children of this process they are in the
     * servers' session, so the kernel's autogroup scheduling does not protect the servers.
     */
    private void starve(Duration length) throws IOException, InterruptedException {
        String loop = "while ((SECONDS <= " + length.toSeconds() + ")); do :; done";
        List<Process> busy = new ArrayList<>();
        try {
            for (int i = 0; i < amount; i++) {
                busy.add(new ProcessBuilder("bash", "-c", "SECONDS=0; " + loop).start());
            }
            Thread.sleep(length.toMillis());
        } finally {
            busy.forEach(Process::destroyForcibly);
        }
    }

    private void stall(StallingDisk disk, Duration length, SplittableRandom random)
            throws InterruptedException {
        for (long planned = 0; planned < length.toMillis(); ) {
            int stall = random.nextInt(amount / 10, amount + 1);
            int interval = random.nextInt(200, 2_000);
            disk.stall(Duration.ofMillis(stall));
            Thread.sleep(interval);
            planned += stall + interval;
        }
    }

    private void pause(List<StabilitySide> sides, Duration length, SplittableRandom random)
            throws InterruptedException {
        for (long planned = 0; planned < length.toMillis(); ) {
            NodeProcess.pauseAll(sides.stream().map(StabilitySide::leader).toList(), amount);
            int interval = PAUSE_INTERVAL_MILLIS + random.nextInt(-1_000, 1_000);
            Thread.sleep(interval);
            planned += amount + interval;
        }
    }

    private static void delay(List<StabilitySide> sides, Duration length, int oneWayMillisMax)
            throws InterruptedException {
        DelayProxy.Link link = new DelayProxy.Link(oneWayMillisMax / 4, oneWayMillisMax, LOSS);
        sides.forEach(side -> side.setLinks(link));
        Thread.sleep(length.toMillis());
        sides.forEach(side -> side.setLinks(DelayProxy.Link.PERFECT));
    }
}
