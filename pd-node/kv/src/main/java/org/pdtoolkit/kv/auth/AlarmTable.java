package org.pdtoolkit.kv.auth;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.codec.ByteReader;
import org.pdtoolkit.kv.codec.ByteWriter;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * The active alarms, persisted in the storage's {@code META} key space. A key consists of a prefix,
 * the alarm type (1 byte) and the member id (8 bytes). A value consists of a format byte and the
 * {@link Alarm#automatic} flag.
 *
 * <p>{@link #alarms} and {@link #has} are thread-safe; call the other methods only on the "apply"
 * thread.
 */
public final class AlarmTable {
    private static final Bytes PREFIX = Bytes.utf8("kv/alarm/");
    private static final int FORMAT = 1;
    private static final Comparator<Alarm> ORDER =
            Comparator.<Alarm>comparingInt(alarm -> alarm.type().id())
                    .thenComparing(Alarm::memberId, Long::compareUnsigned);

    private volatile List<Alarm> alarms;

    public AlarmTable(OrderedStore store) {
        load(store);
    }

    /** Returns the active alarms, sorted by type and then member. */
    public List<Alarm> alarms() {
        return alarms;
    }

    public boolean has(Alarm.Type type) {
        return alarms.stream().anyMatch(alarm -> alarm.type() == type);
    }

    /** Returns the alarm for the member and type, or {@code null}. */
    public Alarm find(long memberId, Alarm.Type type) {
        return find(alarms, memberId, type);
    }

    /** Returns the alarm for the member and type in {@code alarms}, or {@code null}. */
    public static Alarm find(List<Alarm> alarms, long memberId, Alarm.Type type) {
        for (Alarm alarm : alarms) {
            if (alarm.memberId() == memberId && alarm.type() == type) {
                return alarm;
            }
        }
        return null;
    }

    /**
     * Adds the write that sets or replaces an alarm to {@code batch}. Returns the new alarm list,
     * to be passed to {@link #publish} after the batch is committed.
     */
    public List<Alarm> stageSet(Alarm alarm, Batch batch) {
        stage(alarm, batch);
        List<Alarm> next = without(alarm);
        next.add(alarm);
        next.sort(ORDER);
        return next;
    }

    /** Adds the write that stores an alarm to {@code batch}. */
    public static void stage(Alarm alarm, Batch batch) {
        batch.put(
                Space.META,
                key(alarm),
                new ByteWriter(16)
                        .writeByte(FORMAT)
                        .writeByte(alarm.automatic() ? 1 : 0)
                        .toBytes());
    }

    /**
     * Adds the deletion of an alarm to {@code batch}. Returns the new alarm list, to be passed to
     * {@link #publish} after the batch is committed.
     */
    public List<Alarm> stageRemove(Alarm alarm, Batch batch) {
        batch.delete(Space.META, key(alarm));
        return without(alarm);
    }

    public void publish(List<Alarm> next) {
        alarms = List.copyOf(next);
    }

    /** Loads all alarms from the store, at startup or after a snapshot was installed. */
    public void load(OrderedStore store) {
        try (OrderedStore.View view = store.view()) {
            publish(read(view));
        }
    }

    /** Returns the stored alarms, sorted by type and then member. */
    public static List<Alarm> read(OrderedStore.View view) {
        List<Alarm> loaded = new ArrayList<>();
        view.scan(Space.META, PREFIX, PREFIX.prefixEnd())
                .forEachRemaining(record -> loaded.add(read(record)));
        loaded.sort(ORDER);
        return loaded;
    }

    private List<Alarm> without(Alarm alarm) {
        List<Alarm> next = new ArrayList<>(alarms);
        next.removeIf(old -> ORDER.compare(old, alarm) == 0);
        return next;
    }

    private static Bytes key(Alarm alarm) {
        return PREFIX.concat(Bytes.wrap(new byte[] {(byte) alarm.type().id()}))
                .concat(Bytes.ofLong(alarm.memberId()));
    }

    private static Alarm read(OrderedStore.Pair pair) {
        try {
            byte[] key = pair.key().toArray();
            long member = Bytes.copyOf(key, PREFIX.size() + 1, key.length).toLong();
            ByteReader reader = new ByteReader(pair.value());
            int format = reader.readByte();
            int automatic = reader.readByte();
            reader.expectEnd();
            if (format != FORMAT || automatic > 1) {
                throw new IllegalArgumentException(
                        "unsupported format version or invalid flag in an alarm record: format="
                                + format
                                + " automatic="
                                + automatic);
            }
            return new Alarm(member, type(key[PREFIX.size()]), automatic == 1);
        } catch (IllegalArgumentException e) {
            throw new StorageException.Corrupt(
                    "invalid alarm record " + pair.key() + ": " + e.getMessage());
        }
    }

    /**
     * Returns the alarm type with the given id.
     *
     * @throws IllegalArgumentException if the id is unknown
     */
    public static Alarm.Type type(int id) {
        for (Alarm.Type type : Alarm.Type.values()) {
            if (type.id() == id) {
                return type;
            }
        }
        throw new IllegalArgumentException("unknown alarm type " + id);
    }
}
