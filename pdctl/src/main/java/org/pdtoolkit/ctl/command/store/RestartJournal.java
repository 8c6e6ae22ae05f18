package org.pdtoolkit.ctl.command.store;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.Added;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.StateDirectory;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Console;

/**
 * The stores that a rolling restart has not finished, in a file per cluster for {@code --resume}.
 * An open journal is locked, so that a user runs one restart of a cluster at a time.
 */
final class RestartJournal implements AutoCloseable {
    /** The file. The start time is that before the restart; null until its command has run. */
    private record Saved(List<Item> stores) {}

    private record Item(
            @Unsigned long storeId, @Added @Named("start_timestamp_before") Long start) {}

    private final Path file;
    private final FileChannel lock;

    /** The unfinished stores, with their start time before the command if that has run, or null. */
    private final Map<Long, Long> stores = new LinkedHashMap<>();

    private RestartJournal(Path file, FileChannel lock) {
        this.file = file;
        this.lock = lock;
    }

    /** Locks the journal of a cluster. It is empty until {@link #load} or {@link #keepOnly}. */
    static RestartJournal open(Console console, String clusterId) {
        try {
            Path directory = StateDirectory.create(console);
            String name = "restart-" + Long.toUnsignedString(Long.parseUnsignedLong(clusterId));
            FileChannel lock =
                    FileChannel.open(
                            directory.resolve(name + ".lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (!tryLock(lock)) {
                lock.close();
                throw CtlException.refused(
                        "another 'pdctl store restart' of this cluster is running",
                        "wait for it, or stop it with Ctrl-C");
            }
            return new RestartJournal(directory.resolve(name + ".json"), lock);
        } catch (IOException e) {
            throw cannotSave(e);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    private static CtlException cannotSave(IOException cause) {
        return CtlException.failed(
                "cannot save the progress of the restart: " + cause,
                "set XDG_STATE_HOME to a writable directory",
                cause);
    }

    /** Returns whether an earlier restart is unfinished. */
    boolean exists() {
        return Files.exists(file);
    }

    /** Reads the stores that the earlier restart has left. */
    void load() {
        if (!exists()) {
            throw CtlException.notFound(
                    "there is no unfinished restart of this cluster in " + file.getParent(),
                    "resume as the same user on the same host, or name the stores"
                            + " without --resume");
        }
        try {
            Json.read(Saved.class, Files.readString(file))
                    .stores
                    .forEach(item -> stores.put(item.storeId, item.start));
        } catch (IOException | CtlException e) {
            throw CtlException.failed(
                    "cannot read the unfinished restart from " + file,
                    "name the remaining stores without --resume",
                    e);
        }
    }

    /** Saves these stores as the unfinished ones. Loaded start times are kept. */
    void keepOnly(List<Long> ids) {
        Map<Long, Long> loaded = new LinkedHashMap<>(stores);
        stores.clear();
        ids.forEach(id -> stores.put(id, loaded.get(id)));
        save();
    }

    List<Long> remaining() {
        return List.copyOf(stores.keySet());
    }

    boolean hasExecuted(StoreStatus store) {
        return stores.get(store.id()) != null;
    }

    /** Returns whether the command has run for a store, and the store has started since. */
    boolean hasRestarted(StoreStatus store) {
        Long before = stores.get(store.id());
        return before != null && before != store.startTime();
    }

    /** Returns the start time of a store before its command ran. */
    long startBefore(long store) {
        return stores.get(store);
    }

    /** Records that the command is about to run for stores with these start times. */
    void executing(Map<Long, Long> startTimes) {
        stores.putAll(startTimes);
        save();
    }

    void finished(List<Long> ids) {
        ids.forEach(stores::remove);
        save();
    }

    private void save() {
        List<Item> items = new ArrayList<>();
        stores.forEach((id, start) -> items.add(new Item(id, start)));
        try {
            if (items.isEmpty()) {
                Files.deleteIfExists(file);
                return;
            }
            Path next = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(next, Json.pretty(new Saved(items)));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw cannotSave(e);
        }
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            // The lock ends with the process at the latest.
        }
    }
}
