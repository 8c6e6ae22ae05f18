package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.BackendOptions;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.NewDirectory;
import org.pdtoolkit.tools.storage.Progress;
import org.pdtoolkit.tools.storage.ProgressCommand;
import org.pdtoolkit.tools.storage.TargetKey;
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
                    + " leases, users, roles and alarms of a snapshot. No member starts on"
                    + " the directory until it is complete and verified. An interrupted restore"
                    + " can be run again.",
            "Stop all members of the old cluster first. Run this command once for each"
                    + " new member, with the same FILE, margins,"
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

    @Parameters(
            paramLabel = "FILE",
            description = "Snapshot of pd-node, pd-server or etcd; - for standard input.")
    private Path file;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            required = true,
            description =
                    "Data directory to create or fill. Must be absent, or empty except for"
                            + " lost+found.")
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
                    "Token that distinguishes clusters with the same URLs. Use a new one for each"
                            + " restore. Required for more than one member.")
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
            description =
                    "Backend of the new data directory: file or h2. Default: that of"
                            + " --config, or file.")
    private String backend;

    @Mixin private BackendOptions options;

    @Mixin private TargetKey key;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The member's configuration file, from which only the backend, its options and"
                            + " the encryption are taken. Other flags override them.")
    private Path configFile;

    @Option(
            names = "--bump-revision",
            paramLabel = "N",
            description =
                    "Add N to the latest revision. With --etcd-only, this replaces the default, by"
                            + " which revisions continue at a value that follows the clock."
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
                    "Skip at least N store, region and peer ids. By default, ids continue at a"
                            + " value that follows the clock.")
    private Long idMargin;

    @Option(
            names = "--keyspace-id-margin",
            paramLabel = "N",
            description =
                    "Skip at least N keyspace ids, instead of 100000. More are skipped for the age"
                            + " of the snapshot if enough are left.")
    private Long keyspaceIdMargin;

    @Option(
            names = "--timestamp-margin",
            paramLabel = "SECONDS",
            description =
                    "Continue timestamps at least this many seconds after the snapshot's and"
                            + " after the clock. They always continue at least 600 s ahead."
                            + " Together, --id-margin 0 and --timestamp-margin 0 declare that the"
                            + " snapshot has every write of the old cluster: nothing is skipped.")
    private Long timestampMarginSeconds;

    @Option(
            names = "--skip-hash-check",
            description =
                    "Accept a file whose digest is wrong or missing, such as a copy of"
                            + " etcd's member/snap/db.")
    private boolean skipHashCheck;

    @Override
    protected int call(Progress progress) throws IOException {
        if (markCompacted != (bump != null) || (bump != null && bump < 1)) {
            throw usageError(
                    "--bump-revision N (at least 1) and --mark-compacted must be used together");
        }
        PendingRecovery recovery = new PendingRecovery(margins());
        InitialCluster members = initialCluster();
        BootstrapState group = group(members);
        if ((token == null || token.isBlank()) && members.members().size() > 1) {
            throw usageError(
                    "--initial-cluster-token is required for more than one member, because a"
                            + " member of an earlier restore with the same token could take over."
                            + " Give every member the same new value, such as restored-DATE-TIME");
        }
        if (key.readsStandardInput() && file.toString().equals(SnapshotFile.STANDARD_INPUT)) {
            throw usageError("standard input cannot supply both the snapshot and the key");
        }
        Optional<Encryption> asked = key.read(this);
        StorageChoice choice = choice(asked);
        DigestCheck check = skipHashCheck ? DigestCheck.SKIPPED : DigestCheck.REQUIRED;
        try (SnapshotFile snapshot = SnapshotFile.open(file, streams().in(), check)) {
            if (snapshot.fromEncrypted() && !choice.encryption().isOn() && asked.isEmpty()) {
                throw usageError(
                        "the snapshot is from an encrypted member; nothing was written. Pass"
                                + " --encrypt-with FILE, a --config FILE with encryption, or"
                                + " --plaintext");
            }
            restore(snapshot, choice, members, recovery, progress);
            printResult(group, snapshot, recovery, choice);
            if (choice.encryption().isOn()) {
                streams().out().println(TargetKey.settings(choice.encryption()));
            }
        }
        return ExitCode.OK.number();
    }

    private StorageChoice choice(Optional<Encryption> asked) {
        StorageChoice configured =
                configFile == null
                        ? StorageChoice.of("file")
                        : ConfigLoader.storageOf(configFile, System.getenv());
        boolean same = backend == null || backend.equals(configured.backend());
        Map<String, String> values = new TreeMap<>(same ? configured.options() : Map.of());
        values.putAll(options.values());
        return new StorageChoice(
                same ? configured.backend() : backend,
                values,
                asked.orElse(configured.encryption()));
    }

    private void restore(
            SnapshotFile snapshot,
            StorageChoice choice,
            InitialCluster members,
            PendingRecovery recovery,
            Progress progress)
            throws IOException {
        BootstrapState group = group(members);
        List<String> warnings = new ArrayList<>();
        try (NewDirectory target = NewDirectory.begin(directory, choice)) {
            target.build(sink -> {
                ContentEncoder encoder = new ContentEncoder();
                ContentSink all = ContentSink.all(sink, encoder, progress);
                ContentSink member =
                        new RestoreTransformer(all, group, bump == null ? 0 : bump, recovery);
                if (snapshot.bbolt()) {
                    EtcdSnapshotReader etcd = new EtcdSnapshotReader(snapshot);
                    FromPdServer translation =
                            new FromPdServer(newIds(etcd, members), warnings::add);
                    etcd.read(new TranslatingSink(translation, new KvToContent(member)));
                } else {
                    snapshot.read(member);
                }
                recovery.requireGuarantee(System.currentTimeMillis());
                return encoder.sha256();
            });
        }
        if (recovery.lacksStores()) {
            warnings.add(
                    "the snapshot has no stores. If the cluster had any, this file is from another"
                            + " cluster or from a member that had not caught up: do not start the"
                            + " members, because TiKV stops at an unknown cluster id");
        }
        if (snapshot.bytes() > Runtime.getRuntime().maxMemory() / LARGE_SHARE) {
            warnings.add(
                    "the data may exceed the node's quota, which depends on its heap. If the node"
                            + " raises the NOSPACE alarm, set a larger heap with"
                            + " PD_NODE_HEAP");
        }
        warnings.forEach(warning -> streams().err().println("warning: " + warning));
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

    private void printResult(
            BootstrapState group,
            SnapshotFile snapshot,
            PendingRecovery recovery,
            StorageChoice choice) {
        boolean recovering = recovery.due();
        streams()
                .out()
                .println(
                        "restored "
                                + snapshot.name()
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
                        recovering
                                ? "the first leader will continue ids, timestamps and revisions"
                                        + " ahead of its clock, so check the clocks of all members;"
                                        + " the stores will report their regions again"
                                : recovery.onlyRevisionsDue() && bump == null
                                        ? "the snapshot has no data of PD, as with --etcd-only;"
                                                + " the first leader will continue revisions at a"
                                                + " value that follows its clock"
                                        : "no ids or timestamps are skipped");
        if (recovering && keyspaceIdMargin == null) {
            streams()
                    .out()
                    .println(
                            "decide before you start: if keyspaces were created after an earlier"
                                    + " restore or force-new-cluster that this snapshot predates,"
                                    + " their ids can repeat. In that case, empty the directory"
                                    + " and restore every member with --keyspace-id-margin N: the"
                                    + " highest keyspace id ever issued minus "
                                    + recovery.keyspaceId());
        }
        streams()
                .out()
                .println(
                        "next: restore every other member from the same file, check that"
                                + " all print this cluster id, and start them; this one needs"
                                + " --storage "
                                + choice.backend());
    }

    /** Returns the margins, or empty if the flags declare that no write was lost. */
    private Optional<RecoveryMargins> margins() {
        RecoveryMargins defaults = RecoveryMargins.DEFAULT;
        RecoveryMargins margins =
                new RecoveryMargins(
                        margin("--id-margin", idMargin, RecoveryMargins.IDS_MAX)
                                .orElse(defaults.ids()),
                        margin("--keyspace-id-margin", keyspaceIdMargin, KeyPath.KEYSPACE_ID_MAX)
                                .orElse(defaults.keyspaceIds()),
                        margin(
                                        "--timestamp-margin",
                                        timestampMarginSeconds,
                                        RecoveryMargins.SECONDS_MAX)
                                .orElse(defaults.timestampSeconds()));
        boolean lossless =
                Objects.equals(idMargin, 0L)
                        && Objects.equals(timestampMarginSeconds, 0L)
                        && margins.keyspaceIds() <= 0;
        return lossless ? Optional.empty() : Optional.of(margins);
    }

    private Optional<Long> margin(String flag, Long value, long max) {
        if (value != null && (value < 0 || value > max)) {
            throw usageError("invalid " + flag + " " + value + ": expected 0 to " + max);
        }
        return Optional.ofNullable(value);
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
