package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.RegionStore.Write;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/** A sequence of region store calls, with the expected contents after each single write. */
final class RegionHistory {
    /** The type of a step. {@code SYNC} and {@code REOPEN} make the earlier writes durable. */
    private enum Kind {
        WRITE,
        SYNC,
        REOPEN
    }

    private record Step(Kind kind, List<Write> writes) {}

    /**
     * How far a test run got, counted in writes: {@code begun} were started, and {@code durable}
     * were synced. After a crash, the number of surviving writes must lie between the two.
     */
    static final class Progress {
        private int durable;
        private int begun;
    }

    private static final long IDS = 14;
    private static final int USUAL_BYTES = 120;

    private final List<Step> steps = new ArrayList<>();
    private final List<TreeMap<Long, Bytes>> states = new ArrayList<>();

    RegionHistory(long seed, int length) {
        Random random = new Random(seed);
        states.add(new TreeMap<>());
        for (int i = 0; i < length; i++) {
            int dice = random.nextInt(100);
            if (dice < 5) {
                steps.add(new Step(Kind.WRITE, deletions()));
            } else if (dice < 80) {
                steps.add(new Step(Kind.WRITE, writes(random)));
            } else {
                steps.add(new Step(dice < 95 ? Kind.SYNC : Kind.REOPEN, List.of()));
            }
        }
    }

    private List<Write> writes(Random random) {
        List<Write> writes = new ArrayList<>();
        for (int i = random.nextInt(7); i >= 0; i--) {
            long id = random.nextLong(IDS) - 2; // -2 and -1 are the highest unsigned IDs.
            Write write = new Write(id, random.nextInt(4) == 0 ? null : value(random));
            writes.add(write);
            add(write);
        }
        return writes;
    }

    /**
     * Returns a random value. Many values have the same size, so that stale bytes of an earlier
     * write can line up with the record boundaries of a later one.
     */
    private static Bytes value(Random random) {
        int dice = random.nextInt(12);
        byte[] value = new byte[dice == 0 ? 2000 : dice < 5 ? random.nextInt(300) : USUAL_BYTES];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }

    /** Deletes all regions, which lets the store reclaim a lot of space at once. */
    private List<Write> deletions() {
        List<Write> writes = last().keySet().stream().map(id -> new Write(id, null)).toList();
        writes.forEach(this::add);
        return writes;
    }

    private void add(Write write) {
        TreeMap<Long, Bytes> state = new TreeMap<>(last());
        apply(write, state);
        states.add(state);
    }

    static void apply(Write write, TreeMap<Long, Bytes> state) {
        if (write.value() == null) {
            state.remove(write.id());
        } else {
            state.put(write.id(), write.value());
        }
    }

    /** Returns the expected contents after all writes. */
    TreeMap<Long, Bytes> last() {
        return states.getLast();
    }

    /** Returns whether the region ever had this value. */
    boolean everHad(long id, Bytes value) {
        return states.stream().anyMatch(state -> value.equals(state.get(id)));
    }

    static TreeMap<Long, Bytes> load(RegionStore store) {
        TreeMap<Long, Bytes> found = new TreeMap<>();
        RegionStore.Loaded loaded =
                store.load((id, value) -> {
                    if (found.put(id, value) != null) {
                        fail("region " + id + " was loaded twice");
                    }
                });
        assertEquals(found.size(), loaded.regions());
        return found;
    }

    /** Returns the kind of a call, counted from 0. */
    String name(int call) {
        return steps.get(call).kind().name().toLowerCase(Locale.ROOT);
    }

    /** Makes a call. Returns the storage for the next call, which is new after a reopen. */
    Storage perform(int call, Storage storage, Supplier<Storage> opener) {
        Step step = steps.get(call);
        if (step.kind() == Kind.REOPEN) {
            storage.close();
            return opener.get();
        }
        if (step.kind() == Kind.SYNC) {
            storage.regions().sync();
        } else {
            storage.regions().write(step.writes());
        }
        return storage;
    }

    /** Returns the progress after {@code done} calls have returned and the next may have begun. */
    Progress progressAfter(int done) {
        Progress progress = new Progress();
        for (int call = 0; call <= done && call < steps.size(); call++) {
            progress.begun += steps.get(call).writes().size();
            if (call < done && steps.get(call).kind() != Kind.WRITE) {
                progress.durable = progress.begun;
            }
        }
        return progress;
    }

    /** Asserts that {@code found} is the result of a prefix of the writes with all synced ones. */
    void assertRecoverable(Progress progress, TreeMap<Long, Bytes> found, String where) {
        if (!states.subList(progress.durable, progress.begun + 1).contains(found)) {
            fail(
                    where
                            + ": the recovered regions match no allowed prefix of the writes: "
                            + found.keySet());
        }
    }

    /** Makes the region store calls until they end or the disk loses power. */
    Progress run(FaultHarness trial, SimulatedDisk disk) {
        Progress progress = new Progress();
        Storage storage = null;
        try {
            storage = trial.open(disk);
            for (int call = 0; call < steps.size(); call++) {
                progress.begun += steps.get(call).writes().size();
                storage = perform(call, storage, () -> trial.open(disk));
                if (steps.get(call).kind() != Kind.WRITE) {
                    progress.durable = progress.begun;
                }
            }
            storage.close();
            progress.durable = progress.begun;
        } catch (RuntimeException | Error e) {
            if (!disk.lostPower()) {
                throw e;
            }
            FaultHarness.closeAfterPowerLoss(storage);
        }
        return progress;
    }

    /**
     * Runs all writes, freeing space and retrying when the disk is full. Returns the number of
     * calls that failed.
     */
    int runPastFull(FaultHarness trial, SimulatedDisk disk) {
        int refusals = 0;
        try (Storage storage = trial.open(disk)) {
            for (Step step : steps) {
                for (boolean done = false; !done; ) {
                    try {
                        storage.regions().write(step.writes());
                        done = true;
                    } catch (StorageException.Full e) {
                        refusals++;
                        disk.makeRoom();
                    }
                }
            }
            disk.makeRoom();
        }
        return refusals;
    }

    /**
     * Asserts that {@code disk} holds a prefix of the writes that includes all synced ones, and
     * that the recovered store accepts new writes.
     */
    void check(FaultHarness trial, Progress progress, SimulatedDisk disk, String where) {
        TreeMap<Long, Bytes> found;
        try (Storage storage = trial.open(disk)) {
            found = load(storage.regions());
            assertRecoverable(progress, found, where);
            Write more = new Write(IDS, Bytes.wrap(new byte[USUAL_BYTES]));
            storage.regions().write(List.of(more));
            apply(more, found);
            TreeMap<Long, Bytes> left = loadFrom(trial, disk.afterPowerLoss(Survivors.SOME, 1));
            assertTrue(
                    left.equals(found) || states.contains(left),
                    where + ", then a write, then power loss");
            assertEquals(
                    found, loadFrom(trial, disk.afterKill()), where + ", then a write, then kill");
            storage.regions().sync();
            left = loadFrom(trial, disk.afterPowerLoss(Survivors.NONE, 0));
            assertEquals(found, left, where + ", then a synced write, then power loss");
        }
    }

    private static TreeMap<Long, Bytes> loadFrom(FaultHarness trial, SimulatedDisk disk) {
        try (Storage storage = trial.open(disk)) {
            return load(storage.regions());
        }
    }
}
