package org.pdtoolkit.placement.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;

/**
 * Dispatches each cluster metadata record to the {@link RecordReader}s of its path and isolates
 * their failures. If a reader throws, the record is marked invalid and blocks scheduling, but the
 * other records still load.
 *
 * <p>Not thread-safe; use only on the thread that owns the scheduling state.
 */
public final class RecordReaders {
    private static final String SOURCE = "records";

    /**
     * After a reader has failed on this many records, its remaining records are marked as failed
     * without being tried, because it probably fails on all of them.
     */
    private static final int FAILURES_MAX = 100;

    private final List<RecordReader> readers;
    private final Scheduling scheduling;
    private final Failures failures;

    /**
     * The paths of the metadata records that each reader failed to apply. They are retried the next
     * time that any record of that reader changes.
     */
    private final Map<RecordReader, Set<String>> unapplied = new HashMap<>();

    public RecordReaders(List<RecordReader> readers, Scheduling scheduling) {
        this.readers = readers;
        this.scheduling = scheduling;
        this.failures = scheduling.cluster().failures();
    }

    /** Reads the records of all readers, by path. */
    public Map<String, Bytes> load(StoreSnapshot store, KeyPath keys) {
        Map<String, Bytes> found = new HashMap<>();
        for (KeyRange range : ranges(keys)) {
            store.forEach(
                    range,
                    pair -> {
                        String path = keys.path(pair.key());
                        if (keys.of(path).equals(pair.key())) {
                            found.put(path, pair.value());
                        } else {
                            failures.invalidRecord(
                                    path, "the key is not valid UTF-8; delete it with etcdctl");
                        }
                    });
        }
        return found;
    }

    private List<KeyRange> ranges(KeyPath keys) {
        return readers.stream()
                .flatMap(reader -> reader.paths().stream())
                .distinct()
                .map(path ->
                        isPrefix(path)
                                ? KeyRange.prefix(keys.of(path))
                                : KeyRange.single(keys.of(path)))
                .toList();
    }

    /** Returns default values for the required metadata records that are missing. */
    Map<String, Optional<Bytes>> missing(Records records) {
        Map<String, Optional<Bytes>> missing = new TreeMap<>();
        for (RecordReader reader : readers) {
            failures.contain(
                    SOURCE,
                    () ->
                            reader.missing(records)
                                    .forEach((path, it) -> missing.put(path, Optional.of(it))));
        }
        return missing;
    }

    /** Validates the values with their readers, and propagates a reader's exception. */
    public void validate(Map<String, Optional<Bytes>> writes) {
        for (RecordReader reader : readers) {
            for (String path : pathsOf(reader, writes.keySet())) {
                writes.get(path).ifPresent(value -> reader.validate(path, value));
            }
        }
    }

    /** Applies changed records to the scheduling state. */
    public void apply(Set<String> changed, Records records) {
        changed.forEach(failures::corrected);
        for (RecordReader reader : readers) {
            Set<String> paths = pathsOf(reader, changed);
            if (paths.isEmpty()) {
                continue;
            }
            Set<String> retried = unapplied.getOrDefault(reader, Set.of());
            unapplied.remove(reader);
            retried.forEach(failures::corrected);
            paths.addAll(retried);
            if (!failures.contain(SOURCE, () -> reader.read(paths, records, scheduling))) {
                applySingly(reader, paths, records);
            }
        }
    }

    private void applySingly(RecordReader reader, Set<String> paths, Records records) {
        Set<String> failed = new TreeSet<>();
        for (String path : paths) {
            if (failed.size() >= FAILURES_MAX) {
                failed.add(path);
                continue;
            }
            try {
                reader.read(Set.of(path), records, scheduling);
            } catch (RuntimeException | StackOverflowError e) {
                failed.add(path);
                failures.blockingRecord(path, e.toString());
            }
        }
        unapplied.put(reader, failed);
    }

    private static Set<String> pathsOf(RecordReader reader, Set<String> paths) {
        Set<String> found = new TreeSet<>();
        for (String own : reader.paths()) {
            for (String path : paths) {
                if (isPrefix(own) ? path.startsWith(own) : path.equals(own)) {
                    found.add(path);
                }
            }
        }
        return found;
    }

    private static boolean isPrefix(String path) {
        return path.endsWith("/");
    }
}
