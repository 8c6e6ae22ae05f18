package org.pdtoolkit.member.loop;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.StoreHash;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.start.StartDecision;
import org.pdtoolkit.storage.StorageException;

/**
 * Detects a member whose key space differs from that of the others.
 *
 * <p>A HASH_ASK log entry starts a check. Every member applies it at the same revision, computes a
 * checksum off the apply thread, and proposes the result as a HASH_TELL entry. The leader compares
 * the checksums. If a majority agrees, the other members are corrupt. If all have reported and no
 * majority agrees, the alarm is raised for member 0. Only checksums with equal compact revisions
 * are compared, so a concurrent compaction makes a check inconclusive instead of raising a false
 * alarm. Based on etcd's corruption check, which trusts the leader instead of the majority.
 *
 * <p>The timer thread calls {@link #poll}, the apply thread delivers the entries, and the
 * "corrupt-check" thread computes the checksum, for the latest check only.
 */
public final class CorruptionCheck implements Worker {
    private static final Logger LOG = LogManager.getLogger(CorruptionCheck.class);

    /**
     * One member's checksum.
     *
     * @param round log index of the HASH_ASK entry that requested the checksum
     */
    public record Report(long round, long member, long revision, long compactRevision, int crc) {
        private static final int BYTES = 4 * Long.BYTES + Integer.BYTES;

        public Bytes encode() {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES);
            bytes.putLong(round).putLong(member).putLong(revision).putLong(compactRevision);
            return Bytes.wrap(bytes.putInt(crc).array());
        }

        /**
         * @throws IllegalArgumentException if the input has the wrong size
         */
        public static Report decode(Bytes encoded) {
            if (encoded.size() != BYTES) {
                throw new IllegalArgumentException(
                        "a corruption check's checksum entry has an invalid size of "
                                + encoded.size()
                                + " bytes");
            }
            ByteBuffer bytes = encoded.asByteBuffer();
            return new Report(
                    bytes.getLong(),
                    bytes.getLong(),
                    bytes.getLong(),
                    bytes.getLong(),
                    bytes.getInt());
        }

        private Sum sum() {
            return new Sum(revision, compactRevision, crc);
        }
    }

    /** The values that must match for two members to have the same data. */
    private record Sum(long revision, long compactRevision, int crc) {
        boolean comparable(Sum other) {
            return revision == other.revision && compactRevision == other.compactRevision;
        }
    }

    private record HashRequest(long round, long revision) {}

    private final NodeContext context;
    private final long self;
    private final KvMachine machine;
    private final Membership membership;
    private final GroupState state;
    private final AtomicReference<HashRequest> asked = new AtomicReference<>();
    private final ArrayBlockingQueue<Runnable> wake = new ArrayBlockingQueue<>(1);
    private volatile KvService kv;
    private volatile boolean running = true;

    /**
     * When a corruption check was last due. Only the timer thread accesses this field and the next.
     */
    private long lookedNanos;

    private boolean asksFirst;

    /**
     * The checksums received for the current check, by member id. Only the apply thread accesses
     * this field and the next.
     */
    private final Map<Long, Report> told = new TreeMap<>();

    private long round;

    public CorruptionCheck(
            NodeContext context,
            StartDecision decision,
            KvMachine machine,
            Membership membership,
            GroupState state) {
        this.context = context;
        this.self = decision.identity().memberId();
        this.asksFirst = !decision.fresh();
        this.machine = machine;
        this.membership = membership;
        this.state = state;
        this.lookedNanos = context.now();
    }

    /** Sets the service through which checksums are proposed. Call before the threads start. */
    public void connect(KvService proposals) {
        kv = proposals;
    }

    // ---- called on the timer thread

    /**
     * Starts a corruption check if one is due. Every member starts one check after a restart, and
     * the leader also starts them periodically.
     */
    public void poll() {
        long now = context.now();
        long period = TimeUnit.MILLISECONDS.toNanos(context.options().corruptCheckMillis());
        boolean first = asksFirst && state.softState().leader() != 0;
        if (first || state.leading() && now - lookedNanos >= period) {
            asksFirst = false;
            lookedNanos = now;
            kv.propose(Envelope.Kind.HASH_ASK, Bytes.EMPTY);
        }
    }

    // ---- called on the apply thread

    /**
     * Handles a log entry that requests a checksum (HASH_ASK) or carries a member's checksum
     * (HASH_TELL).
     */
    void onEntry(Envelope envelope, long index) {
        if (envelope.kind() == Envelope.Kind.HASH_ASK) {
            round = index;
            told.clear();
            asked.set(new HashRequest(index, machine.revision()));
            wake.offer(this::computeAndReport);
        } else {
            Report report = Report.decode(envelope.payload());
            if (report.round() == round) {
                told.put(report.member(), report);
                if (state.leading()) {
                    compareReports();
                }
            }
        }
    }

    private void compareReports() {
        List<Member> members = membership.members();
        Map<Sum, Integer> votes = new HashMap<>();
        told.values().forEach(report -> votes.merge(report.sum(), 1, Integer::sum));
        for (Map.Entry<Sum, Integer> vote : votes.entrySet()) {
            if (vote.getValue() > members.size() / 2) {
                told.values().stream()
                        .filter(report -> differs(report.sum(), vote.getKey()))
                        .forEach(
                                report -> raiseAlarm(report.member(), report.sum(), vote.getKey()));
                return;
            }
        }
        boolean comparable = votes.keySet().stream().allMatch(told(0)::comparable);
        if (told.size() == members.size() && votes.size() > 1 && comparable) {
            raiseAlarm(0, told(0), told(told.size() - 1));
        }
    }

    private Sum told(int place) {
        return told.values().stream().skip(place).findFirst().orElseThrow().sum();
    }

    private static boolean differs(Sum one, Sum agreed) {
        return one.comparable(agreed) && one.crc() != agreed.crc()
                || one.revision() != agreed.revision();
    }

    private void raiseAlarm(long member, Sum found, Sum agreed) {
        LOG.error(
                "data corruption detected, checksums differ: member={} found={} others={}",
                membership.nameOf(member),
                found,
                agreed);
        Alarm alarm = new Alarm(member, Alarm.Type.CORRUPT, false);
        if (!machine.alarms().contains(alarm)) {
            kv.propose(Envelope.Kind.KV, new Command.AlarmSet(alarm).encode());
        }
    }

    // ---- called on the "corrupt-check" thread

    private void computeAndReport() {
        HashRequest question = asked.getAndSet(null);
        if (question == null) {
            return;
        }
        try {
            StoreHash hash = machine.historyHash(question.revision());
            Report report =
                    new Report(
                            question.round(),
                            self,
                            hash.hashRevision(),
                            hash.compactRevision(),
                            hash.crc());
            kv.propose(Envelope.Kind.HASH_TELL, report.encode());
        } catch (KvException compactedMeanwhile) {
            LOG.debug(
                    "corruption check skipped because its revision was already"
                            + " compacted: revision={}",
                    question.revision());
        } catch (StorageException e) {
            // The store has reported damage to the storage guard, and an I/O error fails the next
            // write.
            LOG.error("corruption check failed to read the store: {}", e.getMessage());
        }
    }

    public void stop() {
        running = false;
        wake.offer(() -> {});
    }

    @Override
    public void run() {
        try {
            while (running) {
                wake.take().run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean hasWork() {
        return !wake.isEmpty();
    }

    @Override
    public void runOnce() {
        Runnable task = wake.poll();
        if (task != null) {
            task.run();
        }
    }
}
