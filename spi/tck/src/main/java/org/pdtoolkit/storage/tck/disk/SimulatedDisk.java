package org.pdtoolkit.storage.tck.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * An in-memory file system that can lose power, fail, fill up or become read-only at any step. Code
 * that uses {@code java.nio.file} and {@link java.nio.channels.FileChannel} runs unchanged on its
 * {@link #path}s. Errors have the same messages as the operating system's.
 *
 * <p>Each file or directory creation, write, truncation, force, rename, deletion and directory sync
 * (forcing a channel that is open on a directory, as on Linux) is one <em>step</em>. Steps are
 * numbered from 1. A power loss interrupts a write halfway, or happens just before any other kind
 * of step. {@link Survivors} selects what remains:
 *
 * <ul>
 *   <li>Each 512-byte block of a file, and the file size, independently keep any state that they
 *       had since the last force. Only the interrupted write can tear a block.
 *   <li>A directory keeps any prefix of its changes since the last sync, because file systems
 *       preserve their order. The name of a new file or directory is durable once its parent is
 *       synced.
 * </ul>
 *
 * <p>A disk stays in memory as long as any of its paths is reachable. Thread-safe.
 */
public final class SimulatedDisk {
    private static final int NEVER = Integer.MAX_VALUE;
    private static final long CAPACITY = 1L << 40;

    /**
     * Signals a simulated power loss. Thrown by the interrupted disk operation and by all later
     * ones.
     */
    public static final class PowerLoss extends Error {
        private static final long serialVersionUID = 1L;

        PowerLoss(int step) {
            super("power lost at step " + step, null, false, false);
        }
    }

    /** Selects which unsynced changes survive a power loss. */
    public enum Survivors {
        /** All unsynced changes survive. */
        ALL,
        /** No unsynced change survives. */
        NONE,
        /** A random subset of the unsynced changes survives. */
        SOME
    }

    /** The fault injected into a disk operation. */
    enum Fault {
        NONE,
        POWER_LOSS,
        ERROR,
        /**
         * The disk fills up during this operation: a write is partial and returns a short count.
         */
        FILLS_UP,
        FULL
    }

    private final DiskDirectory root;
    private final SimulatedFileSystem fileSystem = new SimulatedFileSystem(this);
    private final Map<DiskNode, List<SimulatedLock>> locks = new HashMap<>();
    private int steps;
    private int reads;
    private int powerLossAt = NEVER;
    private int errorAt = NEVER;
    private int readErrorAt = NEVER;
    private int fullFrom = NEVER;
    private boolean readOnly;
    private boolean dead;

    public SimulatedDisk() {
        this(new DiskDirectory());
    }

    private SimulatedDisk(DiskDirectory root) {
        this.root = root;
    }

    /** Returns a path on this disk. Initially only {@code /} exists. */
    public Path path(String text) {
        return fileSystem.getPath(text);
    }

    /**
     * Returns the number of modifying disk operations (writes, syncs, renames and so on) so far.
     */
    public synchronized int steps() {
        return steps;
    }

    /** Returns the number of file reads and directory listings so far. */
    public synchronized int reads() {
        return reads;
    }

    /**
     * Schedules a power loss at the disk operation with this number, as counted by {@link #steps}.
     */
    public synchronized void losePowerAt(int step) {
        powerLossAt = step;
    }

    /**
     * Returns whether the disk has lost power. A test uses this to tell exceptions caused by the
     * simulated crash from real failures.
     */
    public synchronized boolean lostPower() {
        return dead;
    }

    /**
     * Makes the disk operation with this number fail with an I/O error. A failed write writes half
     * of its bytes; a failed force syncs nothing.
     */
    public synchronized void failAt(int step) {
        errorAt = step;
    }

    /**
     * Makes the read with this number, as counted by {@link #reads}, fail with an I/O error. Later
     * reads succeed.
     */
    public synchronized void failReadAt(int read) {
        readErrorAt = read;
    }

    /**
     * Makes the disk full from the operation with this number until {@link #makeRoom} is called.
     * Meanwhile, creating or extending a file fails.
     */
    public synchronized void fullFrom(int step) {
        fullFrom = step;
    }

    public synchronized void makeRoom() {
        fullFrom = NEVER;
    }

    /** Rejects all further changes, like a file system that is mounted read-only. */
    public synchronized void turnReadOnly() {
        readOnly = true;
    }

    /** Returns a new, working disk with the data that survives a power loss of this one. */
    public synchronized SimulatedDisk afterPowerLoss(Survivors survivors, long seed) {
        return new SimulatedDisk(root.surviving(survivors, new Random(seed)));
    }

    /**
     * Returns a copy of this disk as it is after the process is killed. All locks are released.
     * Unsynced changes are readable but can still be lost in a power loss.
     */
    public synchronized SimulatedDisk afterKill() {
        return new SimulatedDisk(root.copy(new IdentityHashMap<>()));
    }

    /** Returns the size of every file, by path. */
    public synchronized Map<Path, Integer> files() {
        Map<Path, Integer> sizes = new TreeMap<>();
        collect(root, path("/"), sizes);
        return sizes;
    }

    private static void collect(DiskDirectory directory, Path at, Map<Path, Integer> sizes) {
        directory
                .names()
                .forEach((name, node) -> {
                    if (node instanceof DiskFile file) {
                        sizes.put(at.resolve(name), file.size());
                    } else {
                        collect((DiskDirectory) node, at.resolve(name), sizes);
                    }
                });
    }

    /**
     * Returns the contents of all files and directories by path, or empty if there are unsynced
     * changes. Directory paths end with a slash. Two disks with equal results behave identically.
     */
    public synchronized Optional<Map<String, Bytes>> settled() {
        Map<String, Bytes> all = new HashMap<>();
        return settled(root, "/", all) ? Optional.of(all) : Optional.empty();
    }

    private static boolean settled(DiskDirectory directory, String at, Map<String, Bytes> all) {
        all.put(at, Bytes.EMPTY);
        boolean settled = directory.isForced();
        for (Map.Entry<String, DiskNode> entry : directory.names().entrySet()) {
            String path = at + entry.getKey();
            if (entry.getValue() instanceof DiskFile file) {
                all.put(path, Bytes.wrap(file.bytes()));
                settled &= file.isForced();
            } else {
                settled &= settled((DiskDirectory) entry.getValue(), path + "/", all);
            }
        }
        return settled;
    }

    /** Simulates corruption by flipping one bit of a file. */
    public synchronized void flip(Path file, int position, int bit) {
        DiskFile damaged = (DiskFile) find(SimulatedPath.of(file));
        byte[] one = new byte[1];
        damaged.read(position, one, 1);
        one[0] ^= (byte) (1 << bit);
        damaged.write(position, one);
        damaged.force();
    }

    /** Simulates corruption by truncating a file. */
    public synchronized void cut(Path file, int size) {
        DiskFile damaged = (DiskFile) find(SimulatedPath.of(file));
        damaged.truncate(size);
        damaged.force();
    }

    // The methods below are for the file system classes. Callers must hold this disk's monitor.

    /** Counts a modifying disk operation and returns the fault to inject into it. */
    Fault step(boolean needsSpace) {
        requirePower();
        steps++;
        if (steps == powerLossAt) {
            dead = true;
            return Fault.POWER_LOSS;
        }
        if (steps == errorAt) {
            return Fault.ERROR;
        }
        if (needsSpace && steps >= fullFrom) {
            return steps == fullFrom ? Fault.FILLS_UP : Fault.FULL;
        }
        return Fault.NONE;
    }

    /**
     * Counts a disk operation that cannot partly succeed, and throws if a fault is scheduled for
     * it.
     */
    void atomicStep(boolean needsSpace, Path path) throws IOException {
        raise(step(needsSpace), path);
    }

    void raise(Fault fault, Path path) throws IOException {
        switch (fault) {
            case NONE -> {
                return;
            }
            case POWER_LOSS -> throw new PowerLoss(steps);
            case ERROR -> throw error(path, "Input/output error");
            case FILLS_UP, FULL -> throw error(path, "No space left on device");
        }
    }

    /**
     * Creates an exception as the JDK does: with the path for path operations, and without it for
     * operations on an open channel.
     */
    private static IOException error(Path path, String reason) {
        return path == null
                ? new IOException(reason)
                : new FileSystemException(path.toString(), null, reason);
    }

    void requirePower() {
        if (dead) {
            throw new PowerLoss(steps);
        }
    }

    void requireWritable(Path path) throws IOException {
        requirePower();
        if (readOnly) {
            throw error(path, "Read-only file system");
        }
    }

    void countRead(Path path) throws IOException {
        requirePower();
        reads++;
        if (reads == readErrorAt) {
            throw error(path, "Input/output error");
        }
    }

    boolean readOnly() {
        return readOnly;
    }

    long usableBytes() {
        return steps >= fullFrom ? 0 : CAPACITY;
    }

    /** Returns the node at {@code path}, or {@code null} if there is none. */
    DiskNode find(SimulatedPath path) {
        DiskNode node = root;
        for (String name : path.real().names()) {
            node = node instanceof DiskDirectory directory ? directory.names().get(name) : null;
        }
        return node;
    }

    DiskNode require(SimulatedPath path) throws IOException {
        requirePower();
        DiskNode node = find(path);
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        return node;
    }

    /** Returns the parent directory of {@code path}, which itself need not exist. */
    DiskDirectory parent(SimulatedPath path) throws IOException {
        requirePower();
        SimulatedPath parent = path.real().getParent();
        DiskNode node = parent == null ? null : find(parent);
        if (node instanceof DiskFile) {
            throw error(path, "Not a directory");
        }
        if (node == null) {
            throw new NoSuchFileException(path.toString());
        }
        return (DiskDirectory) node;
    }

    /** Returns the mutable list of locks on a file, shared by all its channels. */
    List<SimulatedLock> locks(DiskNode file) {
        return locks.computeIfAbsent(file, any -> new ArrayList<>());
    }
}
