package org.pdtoolkit.tools.snapshot;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineCommand;
import org.pdtoolkit.wire.JsonTree;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code snapshot check-records} for {@code pdctl migrate check}, which cannot load the
 * server's classes.
 */
@Command(
        name = "check-records",
        hidden = true,
        description =
                "Lists the records that pd-node would not load, as JSON."
                        + " Reads one KEY=VALUE per line from standard input, both"
                        + " in hexadecimal. 'pdctl migrate check' runs it.",
        footer = "Example: pd-node snapshot check-records 7 < records.txt")
final class CheckRecordsCommand extends OfflineCommand {
    @Parameters(paramLabel = "CLUSTER_ID", description = "PD's cluster id.")
    private String clusterId;

    @Override
    public Integer call() throws IOException {
        RecordCheck check = new RecordCheck();
        KeyPath keys;
        try {
            keys = new KeyPath(Long.parseUnsignedLong(clusterId));
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(streams().in(), StandardCharsets.US_ASCII));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                int at = line.indexOf('=');
                check.add(
                        Bytes.wrap(HexFormat.of().parseHex(line, 0, at)),
                        Bytes.wrap(HexFormat.of().parseHex(line, at + 1, line.length())));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw usageError(
                    "expected a cluster id, and lines of KEY=VALUE in hexadecimal: "
                            + e.getMessage());
        }
        List<Object> problems = new ArrayList<>();
        for (RecordCheck.Problem problem : check.problems(keys, System.currentTimeMillis())) {
            problems.add(
                    Map.of(
                            "key",
                            problem.key(),
                            "reason",
                            problem.reason(),
                            "blocks_scheduling",
                            problem.blocksScheduling()));
        }
        streams().out().println(JsonTree.encode(problems).toUtf8());
        return ExitCode.OK.number();
    }
}
