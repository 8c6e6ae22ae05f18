package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;

/**
 * A sequence of calls that a child process makes until it is killed. The child and the test derive
 * the same calls from a seed.
 */
interface KillWorkload {
    /** The number of calls of every workload. */
    int LENGTH = 100;

    /** The stores that a workload writes to. */
    enum Kind {
        /** The log, the ordered store and the snapshots. */
        RAFT,
        REGIONS;

        KillWorkload create(long seed) {
            // History.random adds a final reopen.
            return this == RAFT
                    ? new Raft(History.random(seed, LENGTH - 1))
                    : new Regions(new RegionHistory(seed, LENGTH));
        }
    }

    /** Returns a description of a call, counted from 0. Its first word is the kind of the call. */
    String name(int call);

    /** Makes a call. Returns the storage for the next call, which is new after a reopen. */
    Storage perform(int call, Storage storage, Supplier<Storage> opener);

    /**
     * Asserts that the storage has recovered a state that is valid after {@code done} acknowledged
     * calls, and that it accepts new writes.
     */
    void check(int done, Supplier<Storage> opener, String where);

    /** The workload of a {@link History}. */
    record Raft(History history) implements KillWorkload {
        @Override
        public String name(int call) {
            return history.step(call).name().split(" ", 2)[1];
        }

        @Override
        public Storage perform(int call, Storage storage, Supplier<Storage> opener) {
            return history.step(call).perform(storage, opener);
        }

        @Override
        public void check(int done, Supplier<Storage> opener, String where) {
            Picture recovered;
            try (Storage storage = opener.get()) {
                recovered = Picture.of(storage);
                history.assertRecoverable(done, recovered, where);
                FaultHarness.writeAfterRecovery(storage);
            }
            try (Storage storage = opener.get()) {
                FaultHarness.assertNewWritesSurvived(
                        recovered, Picture.of(storage), where + ", then new writes, then reopen");
            }
        }
    }

    /** The workload of a {@link RegionHistory}. */
    record Regions(RegionHistory history) implements KillWorkload {
        @Override
        public String name(int call) {
            return history.name(call);
        }

        @Override
        public Storage perform(int call, Storage storage, Supplier<Storage> opener) {
            return history.perform(call, storage, opener);
        }

        @Override
        public void check(int done, Supplier<Storage> opener, String where) {
            TreeMap<Long, Bytes> found;
            try (Storage storage = opener.get()) {
                found = RegionHistory.load(storage.regions());
                history.assertRecoverable(history.progressAfter(done), found, where);
                RegionStore.Write more = new RegionStore.Write(1000, Bytes.utf8("more"));
                storage.regions().write(List.of(more));
                RegionHistory.apply(more, found);
            }
            try (Storage storage = opener.get()) {
                assertEquals(
                        found,
                        RegionHistory.load(storage.regions()),
                        where + ", then a write, then reopen");
            }
        }
    }
}
