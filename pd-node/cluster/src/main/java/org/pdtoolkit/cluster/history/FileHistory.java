package org.pdtoolkit.cluster.history;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.storage.encryption.RecordCipher;

/**
 * The {@link History} in a member's data directory. Appends go to a queue, which the "history"
 * thread writes four times a second. A scan writes the queue first, so that it sees every earlier
 * append, and then reads without the lock.
 *
 * <p>The files are in {@code history/CLUSTER-ID}, so those of another cluster are never read. They
 * are opened when the member's own data names its cluster, which needs no quorum.
 */
public final class FileHistory implements History {
    /** The name of the history's directory within the data directory. */
    public static final String DIRECTORY = "history";

    private static final Logger LOG = LogManager.getLogger(FileHistory.class);
    private static final long FLUSH_MILLIS = 250;
    private static final long STOP_MILLIS = 5_000;
    private static final Coverage NOTHING = new Coverage(List.of(), List.of());

    /**
     * The limits of a history.
     *
     * @param sizeBytes the size of all segments together; 0 turns the history off
     */
    public record Limits(long sizeBytes, long retentionMillis) {}

    private final Path dataDir;
    private final RecordCipher cipher;
    private final Limits limits;
    private final LongSupplier clusterId;
    private final TimeSource clock;
    private final LongSupplier freeBytes;
    private final HistoryStats stats = new HistoryStats();
    private final AppendQueue queue;
    private final Map<HistoryStream, Long> retentions = new ConcurrentHashMap<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Thread writer = new Thread(this::run, "history");

    /** Guards the fields below. Held during I/O, so appends and metrics must not take it. */
    private final Object disk = new Object();

    private SegmentDirectory directory;
    private long flushedMillis;
    private boolean closed;
    private boolean deniedLogged;

    /**
     * Creates the history, without any I/O.
     *
     * @param clusterId returns PD's cluster id, or 0 while it is unknown; may block
     */
    public FileHistory(
            Path dataDir,
            RecordCipher cipher,
            Limits limits,
            LongSupplier clusterId,
            TimeSource clock) {
        this(dataDir, cipher, limits, clusterId, clock, () -> freeBytes(dataDir));
    }

    FileHistory(
            Path dataDir,
            RecordCipher cipher,
            Limits limits,
            LongSupplier clusterId,
            TimeSource clock,
            LongSupplier freeBytes) {
        this.dataDir = dataDir;
        this.cipher = cipher;
        this.limits = limits;
        this.clusterId = clusterId;
        this.clock = clock;
        this.freeBytes = freeBytes;
        queue = new AppendQueue(clock, stats);
        // The cluster's settings decide, and nothing may expire before they are known.
        retentions.put(HistoryStream.HOT_REGIONS, Long.MAX_VALUE);
    }

    /** Returns the free space for the history, which may be a link to another file system. */
    static long freeBytes(Path dataDir) {
        for (Path path : List.of(dataDir.resolve(DIRECTORY), dataDir)) {
            // Both sizes are also 0 if they are unknown, which must not delete anything.
            long free = path.toFile().getUsableSpace();
            if (free > 0 || path.toFile().getTotalSpace() > 0) {
                return free;
            }
        }
        return Long.MAX_VALUE;
    }

    public HistoryStats stats() {
        return stats;
    }

    @Override
    public void append(HistoryStream stream, long timeMillis, Bytes payload) {
        if (limits.sizeBytes() > 0) {
            queue.add(stream, timeMillis, payload);
        }
    }

    @Override
    public void setRecording(boolean recording) {
        queue.setRecording(recording);
    }

    @Override
    public void setRetention(HistoryStream stream, long millis) {
        retentions.put(stream, millis);
    }

    @Override
    public Coverage scan(HistoryStream stream, long since, long until, Visitor visitor) {
        SegmentDirectory files;
        List<Segment> segments;
        List<Coverage.Period> periods;
        synchronized (disk) {
            flush();
            files = directory;
            if (files == null) {
                return NOTHING;
            }
            segments = new ArrayList<>(files.index().segments(stream));
            // Later flushes extend the period over records that this scan does not see.
            periods = files.index().coverage(stream, since, until).periods();
        }
        segments.removeIf(segment -> segment.until() < since || segment.since() > until);
        if (visitor.prefersNewest()) {
            Collections.reverse(segments);
        }
        ByteBuffer buffer = ByteBuffer.allocate(0);
        for (Segment segment : segments) {
            if (visitor.canSkip(segment.since(), segment.until())) {
                continue;
            }
            if (buffer.capacity() < segment.bytes()) {
                buffer = ByteBuffer.allocate((int) (segment.bytes() + segment.bytes() / 8));
            }
            SegmentFormat.Reader reader =
                    (time, offset, end, payload) -> {
                        if (time >= since && time <= until) {
                            visitor.visit(time, segment.number() << Integer.SIZE | offset, payload);
                        }
                    };
            List<Coverage.Gap> damage = files.read(segment, buffer, reader);
            synchronized (disk) {
                files.reportDamage(segment, damage);
            }
        }
        synchronized (disk) {
            return new Coverage(periods, files.index().coverage(stream, since, until).gaps());
        }
    }

    /** Writes the queue and applies the limits. Blocks on the disk. */
    void flush() {
        synchronized (disk) {
            long now = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos());
            if (directory == null && !closed && limits.sizeBytes() > 0) {
                directory = open(clusterId.getAsLong());
                flushedMillis = now;
            }
            if (directory != null && !closed) {
                long elapsed = now - flushedMillis;
                flushedMillis = now;
                directory.write(queue.drain(), elapsed);
            }
        }
    }

    private SegmentDirectory open(long id) {
        if (id == 0) {
            return null;
        }
        Path path = dataDir.resolve(DIRECTORY).resolve(Long.toUnsignedString(id));
        Optional<String> denied = SegmentDirectory.deniedAccess(path);
        if (denied.isPresent()) {
            // Starting empty would overwrite the files as soon as the permissions are corrected.
            if (!deniedLogged) {
                LOG.warn("the history is off until its files are accessible: {}", denied.get());
            }
            deniedLogged = true;
            return null;
        }
        return new SegmentDirectory(
                path,
                id,
                cipher,
                limits.sizeBytes(),
                stream -> retentions.getOrDefault(stream, limits.retentionMillis()),
                freeBytes,
                stats);
    }

    /** Starts the thread that writes. */
    public void start() {
        writer.setDaemon(true);
        writer.start();
    }

    private void run() {
        boolean failed = false;
        try {
            while (!stopping.await(FLUSH_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    flush();
                    failed = false;
                } catch (RuntimeException e) {
                    if (!failed) {
                        LOG.error("internal error while writing the history", e);
                    }
                    failed = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        close();
    }

    /** Writes the queue and the index for the last time. */
    void close() {
        synchronized (disk) {
            flush();
            if (directory != null && !closed) {
                directory.saveIndex();
            }
            closed = true;
        }
    }

    /** Stops the thread after its last write. A slow disk delays the caller by at most 5 s. */
    public void stop() {
        stopping.countDown();
        try {
            writer.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
