package org.pdtoolkit.cluster.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.election.RecordLimit;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * A member's history that also copies the events of {@link HistoryStream#EVENTS} to the replicated
 * store, so that they outlive the member. Like the elections, the copies are written in the
 * background, bounded by a {@link RecordLimit}, and read from the local replica without a quorum.
 *
 * <p>An event waits in memory until its write succeeds. Its key never changes, so a repeated write
 * stores it only once.
 *
 * <p>Thread-safe.
 */
public final class ReplicatedHistory implements History {
    /** The interval at which the owner must call {@link #flush}. */
    public static final long RETRY_MILLIS = 1_000;

    static final RecordLimit LIMIT = new RecordLimit(2_000, 50);

    private static final Logger LOG = LogManager.getLogger(ReplicatedHistory.class);

    /** With the largest events, a transaction is then about 1 MiB. */
    private static final int PUTS_MAX = 16;

    private static final int REQUEST_BYTES_MAX = 2 << 20;
    private static final int DELETES_MAX = 100;

    private final History local;
    private final String member;
    private final long memberId;
    private final OwnerThreadKv kv;
    private final OwnerExecutor writer;
    private final LongSupplier clusterId;

    /** The unwritten values by the name of their key, oldest first. Guards the next two fields. */
    private final Map<String, Bytes> pending = new LinkedHashMap<>();

    private long sequence;
    private boolean writing;

    /**
     * Creates the history.
     *
     * @param writer runs the writes, each of which first reads all stored events
     * @param clusterId returns PD's cluster id, or 0 while this member must not write yet
     */
    public ReplicatedHistory(
            History local,
            String member,
            long memberId,
            ReplicatedKv kv,
            OwnerExecutor writer,
            LongSupplier clusterId) {
        this.local = local;
        this.member = member;
        this.memberId = memberId;
        this.kv = new OwnerThreadKv(kv.allowingRequestBytes(REQUEST_BYTES_MAX), writer);
        this.writer = writer;
        this.clusterId = clusterId;
    }

    @Override
    public void record(HistoryEvent event) {
        local.record(event);
        if (event.kind().stream() == HistoryStream.EVENTS) {
            ReplicatedEvent copy = new ReplicatedEvent(member, event);
            copy.encode().ifPresent(value -> enqueue(copy, value));
            flush();
        }
    }

    private void enqueue(ReplicatedEvent copy, Bytes value) {
        synchronized (pending) {
            String id =
                    String.format(
                            Locale.ROOT,
                            "%015d-%016x-%010d",
                            copy.event().timeMillis(),
                            memberId,
                            sequence++);
            pending.put(id + "/" + copy.subject(), value);
            // Trimming at twice the bound keeps the average cost of an event constant.
            if (pending.size() >= 2 * LIMIT.total()) {
                LIMIT.excess(List.copyOf(pending.keySet()), ReplicatedHistory::subject)
                        .forEach(pending::remove);
            }
        }
    }

    private static String subject(String name) {
        return name.substring(name.indexOf('/') + 1);
    }

    /** Starts writing the events that wait, unless a write is in progress. Never blocks. */
    public void flush() {
        synchronized (pending) {
            if (writing || pending.isEmpty() || clusterId.getAsLong() == 0) {
                return;
            }
            writing = true;
        }
        writer.execute(this::write);
    }

    private void write() {
        Map<String, Bytes> batch = new LinkedHashMap<>();
        synchronized (pending) {
            pending.keySet().stream()
                    .limit(PUTS_MAX)
                    .forEach(name -> batch.put(name, pending.get(name)));
        }
        try {
            Op.Txn txn = transaction(prefix(clusterId.getAsLong()), batch);
            kv.requireSpace(txn.success());
            kv.txn(
                    txn,
                    (result, error) ->
                            onWritten(batch, error, error == null && result.succeeded()));
        } catch (RuntimeException failure) {
            onWritten(batch, failure, false);
        }
    }

    /** Returns a transaction that fails if another member has added events since they were read. */
    private Op.Txn transaction(Bytes prefix, Map<String, Bytes> batch) {
        List<KeyValue> stored = new ArrayList<>();
        kv.local().forEach(KeyRange.prefix(prefix), stored::add);
        // The order of the writes decides what is deleted, because a member's clock may be wrong.
        stored.sort(Comparator.comparingLong(KeyValue::modRevision));
        Map<Bytes, String> names = new LinkedHashMap<>();
        stored.forEach(pair -> names.put(pair.key(), name(prefix, pair)));
        List<Op> writes = new ArrayList<>();
        batch.forEach((name, value) -> {
            Bytes key = prefix.concat(Bytes.utf8(name));
            names.remove(key);
            names.put(key, name);
            writes.add(Op.Put.of(key, value));
        });
        LIMIT.excess(List.copyOf(names.keySet()), key -> subject(names.get(key))).stream()
                .limit(DELETES_MAX)
                .forEach(key -> writes.add(Op.Delete.of(key)));
        long newest = stored.isEmpty() ? 0 : stored.getLast().modRevision();
        Compare unchanged =
                new Compare(
                        KeyRange.prefix(prefix),
                        Compare.Target.MOD,
                        Compare.Relation.LESS,
                        newest + 1,
                        Bytes.EMPTY);
        return Op.Txn.when(List.of(unchanged), writes);
    }

    private void onWritten(Map<String, Bytes> batch, RuntimeException failure, boolean stored) {
        synchronized (pending) {
            writing = false;
            if (stored) {
                batch.keySet().forEach(pending::remove);
            }
        }
        if (failure == null) {
            flush();
        } else {
            LOG.debug("failed to replicate events; will retry: {}", failure.toString());
        }
    }

    /** Includes the events that wait to be written. If the replica is unreadable, only those. */
    @Override
    public List<ReplicatedEvent> replicated() {
        SortedMap<String, Bytes> values;
        synchronized (pending) {
            values = new TreeMap<>(pending);
        }
        try {
            // A member that has restarted without a quorum knows the id only from its replica.
            KeyValue id = kv.local().get(KeyPath.CLUSTER_ID);
            if (id != null && id.value().size() == Long.BYTES) {
                Bytes prefix = prefix(id.value().toLong());
                kv.local()
                        .forEach(
                                KeyRange.prefix(prefix),
                                pair -> values.put(name(prefix, pair), pair.value()));
            }
        } catch (CompletionException | KvException failure) {
            LOG.warn("failed to read the replicated events: {}", failure.toString());
        }
        return values.values().stream()
                .flatMap(value -> ReplicatedEvent.decode(value).stream())
                .toList();
    }

    private static Bytes prefix(long cluster) {
        return new KeyPath(cluster).of(KeyPath.EVENTS);
    }

    private static String name(Bytes prefix, KeyValue pair) {
        return pair.key().toUtf8().substring(prefix.size());
    }

    @Override
    public void append(HistoryStream stream, long timeMillis, Bytes payload) {
        local.append(stream, timeMillis, payload);
    }

    @Override
    public void setRecording(boolean recording) {
        local.setRecording(recording);
    }

    @Override
    public void setRetention(HistoryStream stream, long millis) {
        local.setRetention(stream, millis);
    }

    @Override
    public Coverage scan(HistoryStream stream, long since, long until, Visitor visitor) {
        return local.scan(stream, since, until, visitor);
    }
}
