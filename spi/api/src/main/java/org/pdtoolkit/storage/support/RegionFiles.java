package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.StorageException;

/**
 * A log-structured {@link RegionStore} in its own directory, usable by any file-based backend.
 *
 * <pre>
 * 0000007.regions   record | record | … | record    the file number is hexadecimal
 * 0000008.regions   record | record | …             writes append to the newest file
 * </pre>
 *
 * <p>See {@link RegionRecord} for the record format. The latest record of a region wins. When
 * garbage exceeds the live bytes plus an allowance, each write also compacts part of the oldest
 * file by copying its live records to the newest. A fully copied file is deleted. The directory is
 * created by the first write; a missing directory is an empty store.
 *
 * <p>The threading rules of {@link RegionStore} apply. Call {@link #close} after the writer thread
 * has stopped.
 */
public final class RegionFiles implements RegionStore, AutoCloseable {
    private static final int PART_BYTES_MAX = 8 << 20;

    /** Each write compacts at least the maximum size of a region file divided by this value. */
    private static final int SLICES = 32;

    /**
     * Each write compacts at least this multiple of its own size, so that garbage is removed faster
     * than writes create it.
     */
    private static final int SLICE_FACTOR = 4;

    private final Path directory;
    private final long allowance;
    private final int partBytes;
    private RegionLog log;

    /**
     * The records of the file that is being compacted, or {@code null} if no compaction is in
     * progress. {@link #copying} is the number of that file.
     */
    private RegionScan copied;

    private int copying;
    private int nextCopy;
    private boolean written;

    /** Whether a load may truncate a torn file and rewrite a damaged one. */
    private boolean repairs = true;

    private volatile Usage usage = new Usage(0, 0, 0);
    private volatile String failure;
    private volatile boolean closed;

    /**
     * Creates the store without accessing the disk.
     *
     * @param allowance bytes of garbage tolerated in addition to the size of the live data, at
     *     least 1024
     */
    public RegionFiles(Path directory, long allowance) {
        this.directory = directory;
        this.allowance = allowance;
        this.partBytes = (int) Math.min(allowance, PART_BYTES_MAX);
    }

    /**
     * Sets whether {@link #load} may truncate a torn file and rewrite a damaged one, as it does by
     * default. If not, it changes nothing, and the store must not be written.
     */
    public void repairOnLoad(boolean allowed) {
        if (allowed && !repairs) {
            log = null; // It has no open file, and the next write loads it again.
        }
        repairs = allowed;
    }

    private interface Work {
        void run() throws IOException;
    }

    private void perform(String action, Work work) {
        if (closed) {
            throw new IllegalStateException("storage is closed");
        }
        if (failure != null) {
            throw new StorageException.Failed(
                    "region metadata is no longer persisted because of an earlier failure: "
                            + failure,
                    null);
        }
        try {
            work.run();
        } catch (RegionLog.NoSpaceException e) {
            throw new StorageException.Full(
                    directory + ": no space left on device. Free space and retry", e);
        } catch (IOException e) {
            throw failed(action, e);
        } finally {
            if (log != null) {
                long total = log.totalBytes();
                usage = new Usage(log.regions(), total - log.garbage(), total);
            }
        }
    }

    private StorageException failed(String action, IOException e) {
        Optional<String> mistake = FileAccess.explain(e);
        if (mistake.isPresent()) {
            failure = mistake.get();
            return new StorageException.Failed(
                    failure + ". Region metadata is not kept until the next start", e);
        }
        failure = directory + ": " + action + " failed (" + e.getMessage() + ")";
        return new StorageException.Failed(
                failure
                        + "; region metadata is not kept until the next start. Check the disk"
                        + " and the kernel log",
                e);
    }

    @Override
    public Loaded load(Visitor visitor) {
        perform("reading", () -> reopen(visitor));
        return new Loaded(log.regions(), log.damage());
    }

    private void reopen(Visitor visitor) throws IOException {
        if (log != null) {
            log.close();
            log = null;
            copied = null;
        }
        log = RegionLog.open(directory, partBytes, repairs, visitor);
    }

    @Override
    public void write(List<Write> writes) {
        perform(
                "writing",
                () -> {
                    if (log == null) {
                        reopen((id, value) -> {});
                    }
                    written = true;
                    long before = log.totalBytes();
                    for (Write write : writes) {
                        log.write(write.id(), write.value());
                    }
                    log.flush();
                    compact(log.totalBytes() - before);
                });
    }

    /** Continues compaction by an amount proportional to {@code bytesWritten}. */
    private void compact(long bytesWritten) throws IOException {
        long left = Math.max(partBytes / SLICES, bytesWritten * SLICE_FACTOR);
        try {
            while (left > 0 && (copied != null || startCompaction())) {
                int record = nextCopy;
                for (; record < copied.count() && left > 0; record++) {
                    log.copy(copying, copied, record);
                    left -= copied.size(record);
                }
                log.flush();
                nextCopy = record;
                if (record == copied.count()) {
                    log.delete(copying);
                    copied = null;
                }
            }
        } catch (RegionLog.NoSpaceException later) {
            return; // The caller's write succeeded; the next write retries compaction.
        }
    }

    private boolean startCompaction() throws IOException {
        long live = log.totalBytes() - log.garbage();
        if (log.garbage() <= live + allowance || log.oldest() < 0) {
            return false;
        }
        RegionScan scan = new RegionScan();
        copying = log.oldest();
        log.read(copying, scan);
        nextCopy = 0;
        copied = scan;
        return true;
    }

    @Override
    public void sync() {
        perform(
                "forcing",
                () -> {
                    if (log != null) {
                        log.force();
                    }
                });
    }

    @Override
    public Usage usage() {
        return usage;
    }

    /**
     * Syncs pending writes and closes the store. Idempotent.
     *
     * @throws StorageException.Failed on an I/O error; the store is still closed
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        try (RegionLog closing = log) {
            if (written && failure == null) {
                closing.force();
            }
        } catch (IOException e) {
            throw failed("closing", e);
        } finally {
            closed = true;
        }
    }
}
