package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.BootstrapState;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.BackendOptions;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.NewDirectory;
import org.pdtoolkit.tools.storage.Progress;
import org.pdtoolkit.tools.storage.ProgressCommand;
import org.pdtoolkit.units.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code snapshot restore}, which builds the data directory of one member of a new
 * cluster.
 */
@Command(
        name = "restore",
        description = {
            "Builds the data directory for one member of a new cluster with the keys,"
                    + " leases, users, roles and alarms of a snapshot. The directory appears only"
                    + " after it has been verified, so an interrupted restore leaves none.",
            "Stop all members of the old cluster first. Run this command once for each"
                    + " new member, with the same FILE, --id-margin, --timestamp-margin,"
                    + " --initial-cluster and --initial-cluster-token. Then start each member with"
                    + " the --name and cluster flags that you gave here."
        },
        footer = {
            "Example: pd-node snapshot restore backup.db --name pd1 --data-dir"
                    + " /var/lib/pd-node/pd1 --initial-cluster pd1=http://10.0.0.1:2380"
                    + " --advertise-peer-urls http://10.0.0.1:2380"
        })
final class SnapshotRestoreCommand extends ProgressCommand {
    /** With the file backend, a node's quota is about this fraction of its heap. */
    private static final int LARGE_SHARE = 7;

    @Parameters(paramLabel = "FILE", description = "Snapshot of pd-node, pd-server or etcd.")
    private Path file;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            required = true,
            description = "Data directory to create. Must be absent or empty.")
    private Path directory;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            required = true,
            description = "Name of this member.")
    private String name;

    @Option(
            names = "--initial-cluster",
            paramLabel = "NAME=URL,...",
            required = true,
            description = "Names and peer URLs of all members of the new cluster.")
    private String cluster;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            description =
                    "Token that distinguishes clusters with the same URLs. Use a"
                            + " different token than the old cluster.")
    private String token;

    @Option(
            names = {"--advertise-peer-urls", "--initial-advertise-peer-urls"},
            paramLabel = "URL,...",
            required = true,
            description = "Peer URLs of this member, as listed in --initial-cluster.")
    private String peerUrls;

    @Option(
            names = "--storage",
            paramLabel = "BACKEND",
            defaultValue = "file",
            description = "Backend of the new data directory: file or h2. Default: file.")
    private String backend;

    @Mixin private BackendOptions options;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description =
                    "Add N to the latest revision, so that the new cluster does not"
                            + " reuse revisions that the old cluster issued after the snapshot."
                            + " Requires --mark-compacted.")
    private Long bump;

    @Option(
            names = "--mark-compacted",
            description =
                    "Mark all history up to the bumped revision as compacted, so that"
                            + " old watches fail instead of missing changes. Requires"
                            + " --bump-revision.")
    private boolean markCompacted;

    @Option(
            names = "--id-margin",
            paramLabel = "N",
            description =
                    "Skip N store, region and peer ids, and N keyspace ids but at most 100000. N"
                            + " must exceed the number of ids that the old cluster allocated after"
                            + " the snapshot. Use 0 if clients could no longer reach it. Default:"
                            + " 1000000000.")
    private long idMargin = PdRestore.ID_MARGIN;

    @Option(
            names = "--timestamp-margin",
            paramLabel = "SECONDS",
            description =
                    "Start new timestamps at least this many seconds after the"
                            + " snapshot's last timestamp, even if the system clock is earlier."
                            + " Use 0 if clients could no longer reach the old cluster. Default:"
                            + " 600.")
    private long timestampMarginSeconds = PdRestore.TIMESTAMP_MARGIN_SECONDS;

    @Option(
            names = "--skip-hash-check",
            description =
                    "Accept a file whose digest is wrong or missing, such as a copy of"
                            + " etcd's member/snap/db.")
    private boolean skipHashCheck;

    @Override
    public Integer call() throws IOException {
        if (markCompacted != (bump != null) || (bump != null && bump < 1)) {
            throw usageError(
                    "--bump-revision N (at least 1) and --mark-compacted must be used together");
        }
        requireRange("--id-margin", idMargin, RestoreMargins.IDS_MAX);
        requireRange("--timestamp-margin", timestampMarginSeconds, RestoreMargins.SECONDS_MAX);
        RestoreMargins margins = new RestoreMargins(idMargin, timestampMarginSeconds);
        InitialCluster members = initialCluster();
        BootstrapState group = group(members);
        SnapshotFile snapshot =
                SnapshotFile.open(file, skipHashCheck ? DigestCheck.SKIPPED : DigestCheck.REQUIRED);
        List<String> warnings = new ArrayList<>();
        Progress progress = progress();
        try (NewDirectory target =
                NewDirectory.begin(directory, new StorageChoice(backend, options.values()))) {
            target.build(
                    sink -> {
                        ContentEncoder encoder = new ContentEncoder();
                        ContentSink all = ContentSink.all(sink, encoder, progress);
                        ContentSink member =
                                new RestoreTransformer(
                                        all, group, bump == null ? 0 : bump, margins);
                        if (snapshot.bbolt()) {
                            EtcdSnapshotReader etcd = new EtcdSnapshotReader(snapshot);
                            FromPdServer translation =
                                    new FromPdServer(newIds(etcd, members), warnings::add);
                            etcd.read(new TranslatingSink(translation, new KvToContent(member)));
                        } else {
                            snapshot.read(member);
                        }
                        return encoder.sha256();
                    });
        }
        if (snapshot.bytes() > Runtime.getRuntime().maxMemory() / LARGE_SHARE) {
            warnings.add(
                    "the data may exceed the node's quota, which depends on its heap. If the node"
                            + " raises the NOSPACE alarm, set a larger heap with"
                            + " PD_NODE_JAVA_OPTS='-Xmx...'");
        }
        warnings.forEach(warning -> streams().err().println("warning: " + warning));
        printResult(group, snapshot);
        return ExitCode.OK.number();
    }

    /** Maps the id of each old member to the id of the new member with the same name. */
    private static Map<Long, Long> newIds(EtcdSnapshotReader etcd, InitialCluster members)
            throws IOException {
        Map<Long, Long> ids = new TreeMap<>();
        for (Map.Entry<Long, String> old : etcd.memberNames().entrySet()) {
            if (members.members().containsKey(old.getValue())) {
                ids.put(
                        old.getKey(),
                        BootstrapState.of(members, old.getValue()).identity().memberId());
            }
        }
        return ids;
    }

    private void printResult(BootstrapState group, SnapshotFile snapshot) {
        streams()
                .out()
                .println(
                        "restored "
                                + file
                                + " ("
                                + ByteSize.formatRounded(snapshot.bytes())
                                + ") into "
                                + directory
                                + " for member "
                                + name
                                + " (id "
                                + Long.toHexString(group.identity().memberId())
                                + ") of the new Raft cluster "
                                + Long.toHexString(group.identity().clusterId()));
        streams()
                .out()
                .println(
                        "new ids skip "
                                + idMargin
                                + " (keyspace ids at most "
                                + Math.min(idMargin, PdRestore.KEYSPACE_ID_MARGIN)
                                + "), and new timestamps start at least "
                                + timestampMarginSeconds
                                + " s after the snapshot's; the stores will report their"
                                + " regions again");
        streams()
                .out()
                .println(
                        "next: restore every other member from the same file, check that"
                                + " all print this cluster id, and start them; this one needs"
                                + " --storage "
                                + backend);
    }

    private void requireRange(String flag, long value, long max) {
        if (value < 0 || value > max) {
            throw usageError("invalid " + flag + " " + value + ": expected 0 to " + max);
        }
    }

    /**
     * Builds the member list of the new cluster from the command-line flags. The flags are
     * validated by the same configuration loader that a starting node uses.
     */
    private InitialCluster initialCluster() {
        List<String> flags = new ArrayList<>();
        flags.add("--name=" + name);
        flags.add("--initial-cluster=" + cluster);
        if (token != null) {
            flags.add("--initial-cluster-token=" + token);
        }
        flags.add("--advertise-peer-urls=" + peerUrls);
        LoadResult loaded = ConfigLoader.load(flags.toArray(String[]::new), Map.of());
        if (loaded instanceof LoadResult.Exit problems) {
            throw usageError(
                    problems.stderrText()
                            .lines()
                            .filter(line -> line.startsWith("  "))
                            .map(String::strip)
                            .collect(Collectors.joining("; ")));
        }
        NodeConfig config = ((LoadResult.Start) loaded).config();
        return new InitialCluster(config.initialCluster(), config.initialClusterToken());
    }

    private BootstrapState group(InitialCluster members) {
        try {
            return BootstrapState.of(members, name);
        } catch (NodeStartException e) {
            throw usageError(e.getMessage());
        }
    }
}
