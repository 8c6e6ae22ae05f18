package org.pdtoolkit.storage.h2;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RootReference;
import org.h2.mvstore.type.LongDataType;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.support.Contract;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Stores the applied state in {@code state.h2}, as one map per key space and one state record.
 *
 * <pre>
 * space.1.G   HISTORY of generation G: key → value
 * space.2.G   META of generation G
 * space.3.0   REGIONS
 * space.trim  empty; exists from the removal of a generation until its space is released
 * state       0 → applied index 8 | applied term 8 | generation 8 | encoded members
 * </pre>
 *
 * <p>A commit changes the maps in memory. An MVStore version is saved by {@link #sync} or when the
 * unsaved changes grow large. {@link #replace} fills the maps of the next generation, saving in
 * bounded steps. The new maps stay invisible until the final save switches the state record to that
 * generation. The maps of other generations are then removed, and their space is released. After a
 * crash, the first write does that.
 *
 * <p>Only one thread may write. Any thread may call {@link #view}, {@link #applied}, {@link
 * #durableIndex} and {@link #usage}.
 */
final class H2OrderedStore implements OrderedStore {
    private static final long RECORD = 0;
    private static final int MEMBERS = 24;

    /** Named like a map of another generation, so that earlier releases remove it. */
    private static final String TRIM_MARKER = "space.trim";

    private final VersionedStore store;
    private final Fuse fuse;
    private final MVMap<Long, Bytes> records;
    private final Map<Space, MVMap<Bytes, Bytes>> maps = new EnumMap<>(Space.class);
    private long generation;
    private boolean trimDue;
    private boolean written;
    private volatile Image image;
    private volatile long durableIndex;

    /** The applied state and the B-tree roots that a view reads. */
    record Image(AppliedState applied, Map<Space, RootReference<Bytes, Bytes>> roots) {}

    private H2OrderedStore(VersionedStore store, Fuse fuse) {
        this.store = store;
        this.fuse = fuse;
        this.records = store.map("state", LongDataType.INSTANCE, BytesType.INSTANCE);
    }

    static H2OrderedStore open(Path path, StoreContext setup) {
        return VersionedStore.open(
                path,
                setup,
                setup.options().cacheBytes(),
                VersionedStore.PageSize.LARGE,
                versioned -> {
                    H2OrderedStore opened = new H2OrderedStore(versioned, setup.fuse());
                    opened.load();
                    return opened;
                });
    }

    private void load() {
        AppliedState applied = AppliedState.NONE;
        Bytes encoded = records.get(RECORD);
        if (encoded != null) {
            ByteBuffer bytes = encoded.asByteBuffer();
            long index = bytes.getLong();
            long term = bytes.getLong();
            generation = bytes.getLong();
            byte[] members = new byte[bytes.remaining()];
            bytes.get(members);
            applied = new AppliedState(index, term, Bytes.wrap(members));
        }
        openMaps();
        removeOtherGenerations();
        publish(applied);
        durableIndex = applied.index();
        store.onRewrite(() -> publish(image.applied()));
    }

    private static Bytes encode(AppliedState applied, long generation) {
        ByteBuffer bytes = ByteBuffer.allocate(MEMBERS + applied.confState().size());
        bytes.putLong(applied.index()).putLong(applied.term()).putLong(generation);
        return Bytes.wrap(bytes.put(applied.confState().asByteBuffer()).array());
    }

    private void openMaps() {
        for (Space space : Space.values()) {
            maps.put(space, open(space, generation));
        }
    }

    private MVMap<Bytes, Bytes> open(Space space, long ofGeneration) {
        return open(name(space, ofGeneration));
    }

    /** Opens a map with explicit data types, or MVStore would use its defaults. */
    private MVMap<Bytes, Bytes> open(String name) {
        return store.map(name, BytesType.INSTANCE, BytesType.INSTANCE);
    }

    private static String name(Space space, long generation) {
        return "space." + space.id() + "." + (space == Space.REGIONS ? 0 : generation);
    }

    /**
     * Removes the unused MVStore maps that {@link #replace} leaves behind: the old maps if it
     * finished, or the new maps if it was interrupted.
     */
    private void removeOtherGenerations() {
        for (String name : store.store().getMapNames()) {
            boolean current = false;
            for (Space space : Space.values()) {
                current |= name.equals(name(space, generation));
            }
            if (name.startsWith("space.") && !current) {
                trimDue = true;
                if (!name.equals(TRIM_MARKER)) {
                    store.store().removeMap(open(name));
                    open(TRIM_MARKER);
                    store.trimWithNextSave();
                }
            }
        }
    }

    private void publish(AppliedState applied) {
        Map<Space, RootReference<Bytes, Bytes>> roots = new EnumMap<>(Space.class);
        maps.forEach((space, map) -> roots.put(space, map.getRoot()));
        image = new Image(applied, roots);
    }

    /**
     * Opens a view. The view is registered with MVStore before the current B-tree roots are read,
     * so that MVStore cannot free their pages in between.
     */
    @Override
    public View view() {
        fuse.check();
        MVStore mvstore = store.store();
        MVStore.TxCounter usage = mvstore.registerVersionUsage();
        return new H2View(store, fuse, image, usage);
    }

    @Override
    public AppliedState applied() {
        fuse.check();
        return image.applied();
    }

    @Override
    public void commit(Batch batch, AppliedState applied) {
        fuse.check();
        Contract.requireForward(image.applied(), applied);
        written = true;
        if (trimDue) {
            trim();
        }
        if (store.shouldSave()) {
            save(); // Save before applying, so a full disk rejects the whole batch.
        }
        try {
            for (Batch.Write write : batch.writes()) {
                MVMap<Bytes, Bytes> map = maps.get(write.space());
                if (write.value() == null) {
                    map.remove(write.key());
                } else {
                    AppendingPut.put(map, write.key(), write.value());
                }
            }
            records.put(RECORD, encode(applied, generation));
        } catch (RuntimeException e) {
            throw store.translateWriteFailure("commit", e);
        }
        publish(applied);
    }

    private void save() {
        store.save();
        durableIndex = image.applied().index();
    }

    @Override
    public void sync() {
        fuse.check();
        save();
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void replace(Iterator<Batch.Write> writes, AppliedState applied) {
        fuse.check();
        written = true;
        long next = generation + 1;
        boolean done = false;
        try {
            Map<Space, MVMap<Bytes, Bytes>> filled = new EnumMap<>(Space.class);
            filled.put(Space.HISTORY, open(Space.HISTORY, next));
            filled.put(Space.META, open(Space.META, next));
            while (writes.hasNext()) {
                Batch.Write write = writes.next();
                Contract.requireReplacement(write);
                AppendingPut.put(filled.get(write.space()), write.key(), write.value());
                if (store.shouldSave()) {
                    save();
                }
            }
            records.put(RECORD, encode(applied, next));
            store.save();
            done = true;
        } catch (MVStoreException e) {
            throw store.translateWriteFailure("replace", e);
        } finally {
            if (!done && !fuse.blown()) {
                records.put(RECORD, encode(image.applied(), generation));
                removeOtherGenerations();
                trim();
            }
        }
        generation = next;
        openMaps();
        publish(applied);
        durableIndex = applied.index();
        removeOtherGenerations();
        trim();
    }

    /** Releases the space of removed maps, but not if most of the state would have to move. */
    private void trim() {
        store.trim(VersionedStore.GARBAGE_FACTOR);
        store.store().removeMap(open(TRIM_MARKER));
        trimDue = false;
    }

    @Override
    public boolean reclaim(long bytes) {
        fuse.check();
        save();
        return store.reclaim(bytes);
    }

    @Override
    public Usage usage() {
        fuse.check();
        return new Usage(store.liveBytes(), store.bytesOnDisk());
    }

    /**
     * Makes all committed data durable. An unused store needs no space for that, so a caller whose
     * opening has failed on a full disk can close it.
     */
    void flush() {
        if (written || trimDue) {
            save();
        }
    }

    /** Checkpoints and closes the files. */
    void close() {
        store.close();
    }
}
