package org.pdtoolkit.net.port;

import io.grpc.Status;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Bounds one kind of memory that clients make this process keep. LIMITS.md states the limits for
 * users.
 *
 * <p>Each connection has an {@link Account}. The last quarter of the memory is only for accounts
 * that hold little, so a client that leaks does not lock the others out.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ClientMemory {
    private static final Logger LOG = LogManager.getLogger(ClientMemory.class);
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** An account may use the last quarter while it holds at most 1/64 of the limit. */
    private static final int SMALL_ACCOUNT_DIVISOR = 64;

    /** Open gRPC calls and HTTP requests, with their headers and small messages. */
    public static final ClientMemory CALLS =
            new ClientMemory("calls", "open calls", HEAP_BYTES / 8, 8 << 10);

    /** Watches, and the calls that {@link WaitingCalls} lists. */
    public static final ClientMemory WATCHES =
            new ClientMemory("watches", "watches and waiting calls", HEAP_BYTES / 8, 0);

    /** Unsent responses and unread requests, outside the heap. */
    public static final ClientMemory BUFFERS =
            new ClientMemory(
                    "buffers", "unsent responses and unread requests", HEAP_BYTES / 2, 8 << 10);

    /** Responses that wait for their conversion to JSON. The largest response of etcd just fits. */
    public static final ClientMemory GATEWAY =
            new ClientMemory("gateway", "large JSON responses", HEAP_BYTES / 6, 8 << 10);

    /** The responses of large region scans, while they are encoded. */
    public static final ClientMemory SCANS =
            new ClientMemory("scans", "regions in scans", HEAP_BYTES / 3, 0);

    public static final List<ClientMemory> ALL = List.of(CALLS, WATCHES, BUFFERS, GATEWAY, SCANS);

    private final String kind;
    private final String contents;
    private final long limitBytes;
    private final long freeBytes;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NANOS);

    /**
     * Creates a limit.
     *
     * @param freeBytes the uncounted bytes of each account, which the limit on connections bounds
     */
    ClientMemory(String kind, String contents, long limitBytes, long freeBytes) {
        this.kind = kind;
        this.contents = contents;
        this.limitBytes = limitBytes;
        this.freeBytes = freeBytes;
    }

    /** Returns the value of the metrics' label. */
    public String kind() {
        return kind;
    }

    public long limitBytes() {
        return limitBytes;
    }

    public long usedBytes() {
        return used.get();
    }

    public long refusals() {
        return refusals.get();
    }

    /** Returns the error for a client whose reservation failed. */
    public Status refusal() {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "too many %s: the server's limit is %d MiB; close some, retry later, or raise -Xmx"
                        .formatted(contents, limitBytes >> 20));
    }

    /** Returns an empty account. {@code client} identifies its owner in the log. */
    public Account account(Object client) {
        return new Account(client);
    }

    /** The memory of one connection. */
    public final class Account {
        private final Object client;
        private long held;

        private Account(Object client) {
            this.client = client;
        }

        /** Returns an empty reservation. */
        public Reservation reservation() {
            return new Reservation(this);
        }

        private boolean add(long bytes) {
            long after = held + bytes;
            long growth = Math.max(after, freeBytes) - Math.max(held, freeBytes);
            long limit =
                    after <= limitBytes / SMALL_ACCOUNT_DIVISOR ? limitBytes : limitBytes / 4 * 3;
            if (growth != 0 && used.addAndGet(growth) > limit && growth > 0) {
                used.addAndGet(-growth);
                recordRefusal();
                return false;
            }
            held = after;
            return true;
        }

        synchronized void recordRefusal() {
            refusals.incrementAndGet();
            long now = System.nanoTime();
            long last = loggedNanos.get();
            if (now - last >= LOG_INTERVAL_NANOS && loggedNanos.compareAndSet(last, now)) {
                LOG.warn(
                        "refusing a client, because there are too many {}: remote={}"
                                + " its-bytes={} all-bytes={} limit={}; fix the client or"
                                + " raise -Xmx",
                        contents,
                        client,
                        held,
                        used.get(),
                        limitBytes);
            }
        }
    }

    /** The part of an account that one call holds. */
    public static final class Reservation {
        private final Account account;
        private long size;
        private boolean closed;

        private Reservation(Account account) {
            this.account = account;
        }

        /** Changes the size. Returns false, and keeps the old size, if there is no room. */
        public boolean resize(long bytes) {
            synchronized (account) {
                return add(bytes - size);
            }
        }

        /** Like {@link #resize}, but takes the difference. A negative one always succeeds. */
        public boolean add(long bytes) {
            synchronized (account) {
                if (!closed && !account.add(bytes)) {
                    return false;
                }
                size += bytes;
                return true;
            }
        }

        /** Releases the memory. Later changes succeed without effect. */
        public void close() {
            synchronized (account) {
                resize(0);
                closed = true;
            }
        }
    }
}
