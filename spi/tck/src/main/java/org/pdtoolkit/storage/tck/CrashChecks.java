package org.pdtoolkit.storage.tck;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk;

/**
 * Checks that a storage recovers from the disk contents that a simulated crash left. Many crashes
 * leave identical contents, which are checked only once.
 */
final class CrashChecks {
    /** The contents of a disk. Hashed with CRC32C, which is much faster than the default hash. */
    private record State(Map<String, Bytes> files) {
        @Override
        public int hashCode() {
            int hash = 0;
            for (Map.Entry<String, Bytes> file : files.entrySet()) {
                CRC32C crc = new CRC32C();
                crc.update(file.getValue().asByteBuffer());
                hash += file.getKey().hashCode() ^ (int) crc.getValue();
            }
            return hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof State state && files.equals(state.files);
        }
    }

    private final Set<State> seen = new HashSet<>();
    private final BiConsumer<SimulatedDisk, String> check;

    /**
     * @param check the recovery check, which receives the disk and a description of the crash
     */
    CrashChecks(BiConsumer<SimulatedDisk, String> check) {
        this.check = check;
    }

    void check(SimulatedDisk left, String how) {
        if (left.settled().map(files -> seen.add(new State(files))).orElse(true)) {
            check.accept(left, how);
        }
    }
}
