package org.pdtoolkit.storage.tck.disk;

import java.util.Map;
import java.util.Random;
import org.pdtoolkit.storage.tck.disk.SimulatedDisk.Survivors;

/**
 * A simulated file or directory, like an inode. Guarded by the monitor of its {@link
 * SimulatedDisk}.
 */
sealed interface DiskNode permits DiskFile, DiskDirectory {
    /** Makes the content of a file, or the entries of a directory, durable. */
    void force();

    /**
     * Returns a deep copy that includes unsynced changes. {@code copies} holds the nodes already
     * copied.
     */
    DiskNode copy(Map<DiskNode, DiskNode> copies);

    /**
     * Returns the state of this node after a power loss, as a new node with no unsynced changes.
     */
    DiskNode surviving(Survivors survivors, Random random);
}
