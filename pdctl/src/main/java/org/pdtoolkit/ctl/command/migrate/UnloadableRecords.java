package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.ctl.cli.NodeProgram;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;

/**
 * Finds the records of pd-server that pd-node would not load. The {@code pd-node} program decides,
 * so that its readers are not repeated here.
 */
final class UnloadableRecords {
    private static final int PAGE_KEYS = 500;

    private UnloadableRecords() {}

    /**
     * Returns the output of {@code pd-node snapshot check-records}.
     *
     * @throws IOException if pd-node cannot be run
     */
    static List<Problem> find(LiveCluster cluster) throws IOException {
        Path input = Files.createTempFile("pdctl-records", null);
        try {
            try (Writer out = Files.newBufferedWriter(input)) {
                // Leave out the regions, which are many, and which the stores report again.
                String root = "/pd/" + cluster.id();
                copy(cluster, root + "/", root + "/raft/r/", out);
                copy(cluster, root + "/raft/r0", root + "0", out);
                copy(cluster, "resource_group/", "resource_group0", out);
            }
            return Files.size(input) == 0 ? List.of() : check(cluster.id(), input);
        } finally {
            Files.delete(input);
        }
    }

    private static void copy(LiveCluster cluster, String from, String until, Writer out)
            throws IOException {
        HexFormat hex = HexFormat.of();
        byte[] next = from.getBytes(StandardCharsets.UTF_8);
        ProtoMessage page;
        do {
            page =
                    cluster.range(
                            new ProtoMessage().with(1, next).with(2, until).with(3, PAGE_KEYS));
            for (ProtoMessage pair : page.messages(2)) {
                byte[] key = pair.blob(1);
                out.write(hex.formatHex(key) + "=" + hex.formatHex(pair.blob(5)) + "\n");
                next = Arrays.copyOf(key, key.length + 1);
            }
        } while (page.number(3) != 0);
    }

    private static List<Problem> check(String clusterId, Path input) throws IOException {
        return Json.readList(
                Problem.class,
                NodeProgram.json(
                        Redirect.from(input.toFile()), "snapshot", "check-records", clusterId));
    }

    /** A record that pd-node would not load. */
    record Problem(String key, String reason, boolean blocksScheduling) {}
}
