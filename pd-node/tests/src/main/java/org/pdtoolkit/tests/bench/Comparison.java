package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.tests.process.ProcessCluster;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** A benchmark that measures pd-node beside pd-server. */
abstract class Comparison extends Benchmark {
    @Option(
            names = "--pd-server",
            paramLabel = "FILE",
            defaultValue = "${env:PD_SERVER}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "PD's pd-server (PD_SERVER, or from PATH).")
    private Path pdServer;

    @Option(names = "--ours-only", description = "Measures only pd-node.")
    private boolean oursOnly;

    /** Returns the systems to measure, or ends with a usage error if pd-server is missing. */
    List<String> systems() {
        if (oursOnly) {
            return List.of(OURS);
        }
        server(THEIRS);
        return List.of(OURS, THEIRS);
    }

    String server(String system) {
        return system.equals(OURS) ? Programs.NODE : program(pdServer, "pd-server", "--pd-server");
    }

    /** Starts a cluster in plaintext, without waiting for it. */
    ProcessCluster start(String system, int members, String config) throws IOException {
        ProcessCluster cluster = cluster(server(system), members, config, Optional.empty());
        cluster.start();
        return cluster;
    }
}
