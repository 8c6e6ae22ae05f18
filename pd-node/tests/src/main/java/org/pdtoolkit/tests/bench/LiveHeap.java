package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The objects that survive a full collection in another JVM.
 *
 * @param histogram the output of {@code jcmd GC.class_histogram}
 */
public record LiveHeap(String histogram) {
    /** Forces a full collection in the process, and counts its objects. */
    public static LiveHeap of(long pid) throws IOException {
        Process jcmd =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                                "-J-XX:+UseSerialGC",
                                "-J-XX:TieredStopAtLevel=1",
                                Long.toString(pid),
                                "GC.class_histogram")
                        .redirectErrorStream(true)
                        .start();
        String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!output.contains("\nTotal ")) {
            throw new IOException("jcmd GC.class_histogram failed: " + output);
        }
        return new LiveHeap(output);
    }

    public long instances(Class<?> type) {
        return column(type, 1);
    }

    /** Returns the shallow size of one instance, or 0 if there is none. */
    public long bytesEach(Class<?> type) {
        return column(type, 2) / Math.max(1, instances(type));
    }

    private long column(Class<?> type, int index) {
        // A line is "<rank>: <objects> <bytes> <class>".
        return histogram
                .lines()
                .filter(line -> line.endsWith(" " + type.getName()))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", 4)[index]))
                .sum();
    }

    public double mib() {
        // The last line is "Total <objects> <bytes>".
        String bytes = histogram.substring(histogram.stripTrailing().lastIndexOf(' ')).strip();
        return Long.parseLong(bytes) / (double) (1 << 20);
    }
}
