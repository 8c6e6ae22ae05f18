package org.pdtoolkit.tests.bench.soak;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.tests.bench.LiveHeap;
import org.pdtoolkit.tests.process.NodeProcess;

/**
 * Samples the members' resources into samples.csv. So that a leak shows its cause, also appends to
 * two files per member: heap-histograms has the largest classes, and series-counts the number of
 * series of each metric.
 */
final class Sampler {
    private static final int HISTOGRAM_LINES = 60;
    private static final double MIB = 1 << 20;
    private static final long REPLICAS = 3;

    private final SoakCluster cluster;
    private final int regions;
    private final Path directory;
    private final List<Sample> samples = new ArrayList<>();

    Sampler(SoakCluster cluster, int regions, Path directory) throws IOException {
        this.cluster = cluster;
        this.regions = regions;
        this.directory = directory;
        append(directory.resolve("samples.csv"), List.of(Sample.CSV_HEADER));
    }

    List<Sample> samples() {
        return samples;
    }

    void sample(NodeProcess node, long seconds) throws IOException {
        Path home = directory.resolve(node.name());
        boolean leader = cluster.leader().equals(node.name());
        List<String> series =
                cluster.http(node.name(), "GET", "/metrics", "")
                        .lines()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList();
        Map<Measure, Double> values = new EnumMap<>(Measure.class);
        values.put(Measure.METRIC_SERIES, (double) series.size());
        values.put(Measure.RESIDENT_MIB, metric(series, "process_resident_memory_bytes") / MIB);
        values.put(Measure.FILE_DESCRIPTORS, metric(series, "process_open_fds"));
        values.put(Measure.THREADS, metric(series, "jvm_threads_current"));
        values.put(Measure.DATA_MIB, size(home.resolve("data").toFile()) / MIB);
        LiveHeap heap = LiveHeap.of(node.pid());
        values.put(Measure.HEAP_MIB, heap.mib());
        values.put(Measure.NET_HEAP_MIB, netMib(heap, regions));
        Sample sample = new Sample(seconds, node.name(), node.pid(), leader, values);
        samples.add(sample);
        Map<String, Integer> seriesByName = new TreeMap<>();
        series.forEach(line -> seriesByName.merge(line.split("[{ ]", 2)[0], 1, Integer::sum));
        append(home.resolve("series-counts"), List.of(sample.csv() + " " + seriesByName));
        append(directory.resolve("samples.csv"), List.of(sample.csv()));
        append(
                home.resolve("heap-histograms"),
                (sample.csv() + "\n" + heap.histogram()).lines().limit(HISTOGRAM_LINES).toList());
    }

    /**
     * Returns the heap without the old versions in the {@link RegionSyncBuffer}. Their peers are
     * counted separately, because a version shares them with the next one unless they changed.
     */
    static double netMib(LiveHeap heap, int regions) {
        long extra = Math.max(0, heap.instances(Region.class) - regions);
        long old = Math.min(RegionSyncBuffer.KEPT_MAX, extra);
        long extraPeers = Math.max(0, heap.instances(Peer.class) - REPLICAS * regions);
        long oldPeers = Math.min(REPLICAS * old, extraPeers);
        long bytes = old * heap.bytesEach(Region.class) + oldPeers * heap.bytesEach(Peer.class);
        return heap.mib() - bytes / MIB;
    }

    private static double metric(List<String> series, String name) {
        return series.stream()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("/metrics has no " + name));
    }

    /** Returns the bytes under a path. A file that is deleted meanwhile counts as empty. */
    private static long size(File path) {
        File[] children = path.listFiles();
        if (children == null) {
            return path.length();
        }
        long sum = 0;
        for (File child : children) {
            sum += size(child);
        }
        return sum;
    }

    private static void append(Path file, List<String> lines) throws IOException {
        Files.write(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
