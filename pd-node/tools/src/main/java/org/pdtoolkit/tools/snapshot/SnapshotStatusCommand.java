package org.pdtoolkit.tools.snapshot;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.FormatOption;
import org.pdtoolkit.tools.storage.Progress;
import org.pdtoolkit.tools.storage.ProgressCommand;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.wire.Version;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code snapshot status}. The JSON field names match {@code etcdutl snapshot status}.
 */
@Command(
        name = "status",
        description =
                "Verifies a whole snapshot and shows its hash, latest revision, number"
                        + " of keys and size, and the PD cluster id and history if it has them.",
        footer = "Example: pd-node snapshot status backup.db --format json")
final class SnapshotStatusCommand extends ProgressCommand {
    @Parameters(
            paramLabel = "FILE",
            description = "Snapshot of pd-node, pd-server or etcd; - for standard input.")
    private Path file;

    @Mixin private FormatOption format;

    @Override
    protected int call(Progress progress) throws IOException {
        try (SnapshotFile snapshot =
                SnapshotFile.open(file, streams().in(), DigestCheck.OPTIONAL_FOR_BBOLT)) {
            show(snapshot);
        }
        return ExitCode.OK.number();
    }

    private void show(SnapshotFile snapshot) throws IOException {
        SnapshotSummary seen = SnapshotSummary.of(snapshot, Runtime.getRuntime().maxMemory() / 2);
        EtcdSnapshotReader etcd = new EtcdSnapshotReader(snapshot);
        int hash = snapshot.bbolt() ? etcd.hash() : seen.hash();
        String version = snapshot.bbolt() ? etcd.version() : Version.ETCD_CLUSTER;
        if (!snapshot.hasDigest()) {
            streams()
                    .err()
                    .println(
                            "warning: the file has no digest, so damaged values cannot be"
                                    + " detected; restoring it requires --skip-hash-check");
        }
        long size = snapshot.size();
        String text = format.json() ? json(seen, hash, size, version) : table(seen, hash, size);
        streams().out().print(text);
        streams().out().flush();
    }

    private static String table(SnapshotSummary seen, int hash, long size) {
        return String.format(
                        Locale.ROOT,
                        "HASH      REVISION    KEYS        SIZE%n%08x  %-10d  %-10d  %s%n",
                        hash,
                        seen.revision(),
                        seen.keys(),
                        ByteSize.formatRounded(size))
                + identity(seen);
    }

    private static String identity(SnapshotSummary seen) {
        StringBuilder lines = new StringBuilder();
        if (seen.clusterId() != 0) {
            lines.append("cluster id: ").append(Long.toUnsignedString(seen.clusterId()));
            lines.append(System.lineSeparator());
        }
        if (seen.history().hasBegun()) {
            lines.append("history: ").append(HistoryFormat.describe(seen.history()));
            lines.append(System.lineSeparator());
        }
        return lines.toString();
    }

    private static String json(SnapshotSummary seen, int hash, long size, String version)
            throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.writeStartObject();
            json.writeNumberField("hash", Integer.toUnsignedLong(hash));
            json.writeNumberField("revision", seen.revision());
            json.writeNumberField("totalKey", seen.keys());
            json.writeNumberField("totalSize", size);
            json.writeStringField("version", version);
            if (seen.clusterId() != 0) {
                json.writeStringField("clusterId", Long.toUnsignedString(seen.clusterId()));
            }
            History history = seen.history();
            if (history.hasBegun()) {
                json.writeObjectFieldStart("history");
                for (Map.Entry<String, String> field : HistoryFormat.fields(history)) {
                    json.writeStringField(field.getKey(), field.getValue());
                }
                json.writeEndObject();
            }
            json.writeEndObject();
        }
        return text + System.lineSeparator();
    }
}
