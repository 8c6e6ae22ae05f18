package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.KillWorkload.Kind;

/**
 * Tests that kill a real process with SIGKILL, and check that the acknowledged writes survive and
 * that an interrupted write is atomic. They apply to durable backends that cannot run on the
 * simulated disk; {@link CrashRules} kills the others at every disk operation.
 */
interface KillRules extends RegionRules {
    /** The number of storages that a process writes to when it is killed at a random moment. */
    int STORAGES_PER_KILL = 4;

    /** The time after which a process that has stopped making progress is killed. */
    long KILL_TIMEOUT_MINUTES = 10;

    /** The first {@code calls} calls of the workload with this seed. */
    record Run(long seed, int calls) {}

    @Test
    default void LOG_01_LOG_03_LOG_08_ORD_06_SNP_01_acknowledgedCallsSurviveAKill()
            throws Exception {
        killAfterEachKindOfCall(Kind.RAFT);
    }

    @Test
    default void LOG_05_ORD_04_ORD_07_SNP_02_aKillDuringACallKeepsAllOrNothing() throws Exception {
        killAtRandom(Kind.RAFT, 8);
    }

    @Tag("long")
    @Test
    @Tag("search")
    default void LOG_05_ORD_04_ORD_07_SNP_02_manyKillsKeepAllOrNothing() throws Exception {
        killAtRandom(Kind.RAFT, LongRun.size(250, 25));
    }

    @Test
    default void RGN_02_aKillLeavesAPrefixWithAllSyncedWrites() throws Exception {
        assumeRegions();
        killAfterEachKindOfCall(Kind.REGIONS);
        killAtRandom(Kind.REGIONS, 2);
    }

    private void assumeKills() {
        assumeTrue(
                provider().capabilities().contains(Capability.DURABLE),
                "the backend lacks the capability " + Capability.DURABLE);
        assumeFalse(runsOnSimulatedDisk(), "not applicable: the simulated disk covers kills");
    }

    /** Stops a storage after the last call of each kind in three workloads, and kills them all. */
    private void killAfterEachKindOfCall(Kind kind) throws IOException, InterruptedException {
        assumeKills();
        List<Run> runs = new ArrayList<>();
        for (long seed = 1; seed <= 3; seed++) {
            KillWorkload workload = kind.create(seed);
            Map<String, Run> last = new HashMap<>();
            for (int call = 0; call < KillWorkload.LENGTH; call++) {
                last.put(workload.name(call).split(" ", 2)[0], new Run(seed, call + 1));
            }
            runs.addAll(last.values());
        }
        killAndCheck(kind, runs, runs.stream().mapToInt(Run::calls).sum(), "idle");
    }

    private void killAtRandom(Kind kind, int kills) throws IOException, InterruptedException {
        assumeKills();
        Random random = new Random(8);
        for (int kill = 0; kill < kills; kill++) {
            List<Run> runs = new ArrayList<>();
            for (int i = 0; i < STORAGES_PER_KILL; i++) {
                runs.add(new Run(random.nextInt(1_000_000), KillWorkload.LENGTH));
            }
            int calls = 1 + random.nextInt(STORAGES_PER_KILL * KillWorkload.LENGTH * 3 / 4);
            killAndCheck(kind, runs, calls, "busy-" + kill);
        }
    }

    /** Kills a process once it has acknowledged this many calls in all, and checks each storage. */
    private void killAndCheck(Kind kind, List<Run> runs, int calls, String name)
            throws IOException, InterruptedException {
        Path parent = Files.createDirectories(directory().resolve(name));
        StringBuilder task = new StringBuilder(kind.name());
        runs.forEach(run -> task.append(',').append(run.seed()).append(':').append(run.calls()));
        Process process = KitProcess.start(KillProcess.class, this, parent, task.toString());
        int[] done = kill(process, runs.size(), calls);
        for (int i = 0; i < runs.size(); i++) {
            KitCounts.KILLS.incrementAndGet();
            KillWorkload workload = kind.create(runs.get(i).seed());
            String where =
                    "seed %s, killed after %s acknowledged calls (the last: %s)"
                            .formatted(
                                    runs.get(i).seed(),
                                    done[i],
                                    done[i] == 0 ? "none" : workload.name(done[i] - 1));
            Path directory = KillProcess.directory(parent, i);
            try {
                workload.check(done[i], () -> provider().open(directory, smallOptions()), where);
            } catch (StorageException e) {
                fail(where + ": " + e, e);
            }
        }
    }

    /** Returns the number of calls that each storage had acknowledged when the process died. */
    private static int[] kill(Process process, int storages, int calls)
            throws IOException, InterruptedException {
        // Unlike Process.destroyForcibly, the handle leaves the remaining output readable.
        ProcessHandle handle = process.toHandle();
        CompletableFuture.delayedExecutor(KILL_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                .execute(handle::destroyForcibly);
        int[] done = new int[storages];
        int acknowledged = 0;
        StringBuilder output = new StringBuilder();
        try (BufferedReader reader = process.inputReader()) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                Matcher ack = KillProcess.ACK.matcher(line);
                if (!ack.find()) {
                    output.append(line).append('\n');
                    continue;
                }
                done[Integer.parseInt(ack.group(1))] = Integer.parseInt(ack.group(2));
                if (++acknowledged == calls) {
                    handle.destroyForcibly();
                }
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertTrue(
                acknowledged >= calls && process.exitValue() != 1,
                "the writing process failed or hung after " + acknowledged + " calls:\n" + output);
        return done;
    }
}
