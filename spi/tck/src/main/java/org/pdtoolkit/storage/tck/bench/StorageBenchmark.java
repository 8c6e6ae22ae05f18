package org.pdtoolkit.storage.tck.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.Directories;

/**
 * Compares storage backends on the class path with each other and with raw file I/O.
 *
 * <p>Usage: {@code StorageBenchmark DIRECTORY BACKENDS SECONDS KEYS MEBIBYTES JSON}. {@code
 * scripts/bench/run storage} supplies the arguments.
 */
public final class StorageBenchmark {
    private StorageBenchmark() {}

    public static void main(String[] args) throws IOException {
        Path base = Path.of(args[0]);
        List<String> backends = List.of(args[1].split(","));
        double seconds = Double.parseDouble(args[2]);
        int keys = Integer.parseInt(args[3]);
        int mebibytes = Integer.parseInt(args[4]);
        boolean json = Boolean.parseBoolean(args[5]);
        backends.forEach(StorageBenchmark::provider); // Fail early on an unknown name.
        Files.createDirectories(base);
        Path directory = Files.createTempDirectory(base, "storage-benchmark");
        try {
            Report report = new Report(System.out, json);
            Map<String, Storage> storages = new LinkedHashMap<>();
            for (String name : backends) {
                storages.put(name, provider(name).open(directory.resolve(name), Map.of()));
            }
            printProgress("appending to the log");
            new AppendBench(report, directory, seconds).run(storages);
            printProgress("writing and reading snapshots");
            SnapshotBench.run(report, directory, storages, mebibytes);
            storages.values().forEach(Storage::close);
            for (String name : backends) {
                printProgress("filling the ordered store of " + name + ", then kill -9 and open");
                Path ordered = directory.resolve(name + "-ordered");
                KillAndReopen.run(OrderedBench.class, ordered, name, keys, json);
            }
            for (String name : backends) {
                printProgress("filling the region store of " + name + ", then kill -9 and load");
                Path regions = directory.resolve(name + "-regions");
                KillAndReopen.run(RegionBench.class, regions, name, keys, json);
            }
        } finally {
            Directories.deleteAll(directory);
        }
    }

    /**
     * Returns the provider with the given name.
     *
     * @throws IllegalArgumentException if there is none; the message lists the available names
     */
    static StorageProvider provider(String name) {
        Map<String, StorageProvider> found = new TreeMap<>();
        ServiceLoader.load(StorageProvider.class).forEach(p -> found.put(p.name(), p));
        StorageProvider provider = found.get(name);
        if (provider == null) {
            throw new IllegalArgumentException(
                    "no storage backend \""
                            + name
                            + "\" on the class path; available backends: "
                            + found.keySet());
        }
        return provider;
    }

    private static void printProgress(String text) {
        System.err.println("bench: " + text);
    }
}
