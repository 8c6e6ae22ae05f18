package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.NodeProcess;

/** The CPU time and memory of a running process. */
final class ProcessUsage {
    private ProcessUsage() {}

    static ProcessHandle of(NodeProcess node) {
        return ProcessHandle.of(node.pid())
                .orElseThrow(() -> new IllegalStateException(node.name() + " has exited"));
    }

    /** Returns the CPU seconds since the start of the process. */
    static double cpu(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
    }

    static long residentMib(ProcessHandle process) {
        return mib(process, "VmRSS:");
    }

    static long peakResidentMib(ProcessHandle process) {
        return mib(process, "VmHWM:");
    }

    private static long mib(ProcessHandle process, String field) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + process.pid() + "/status"))) {
            return lines.filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10)
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
