package org.pdtoolkit.ctl.command.snapshot;

import java.nio.file.Path;
import java.time.Duration;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.text.Sizes;

/** {@code snapshot save}: backs up the replicated data of a running cluster. */
public final class SnapshotCommand {
    static final String SAVE = "save a snapshot";
    static final String PLAINTEXT = "--plaintext";
    private static final String STANDARD_OUTPUT = "-";

    private static final String EXAMPLE = "pdctl snapshot save pd.snapshot";

    /** pd-node scans its whole store to compute the size before it sends the first byte. */
    private static final Duration DATA_TIMEOUT = Duration.ofMinutes(2);

    private SnapshotCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group("snapshot", "Backs up the cluster.")
                        .about(
                                "To inspect or restore a snapshot, use 'pd-node snapshot'. It also"
                                        + " reads the snapshots of pd-server.");
        group.subcommand(
                        "save",
                        "Saves a snapshot of the replicated data to a file.",
                        SnapshotCommand::save)
                .needsCluster()
                .schema(Saved.class)
                .argument(
                        "FILE",
                        "the file to create or replace; - for standard output",
                        CompletionSource.FILES)
                .flag(
                        SnapshotSource.ALLOW_STALE,
                        "without a quorum, save the newest data that is reachable")
                .flag(PLAINTEXT, "write FILE even if the member is encrypted, which FILE is not")
                .option(
                        FencedLeader.OPTION,
                        "TERM",
                        "save from this term's leader, whose followers are stopped")
                .about(
                        "The snapshot comes from the first given member that is up to date. FILE is"
                                + " replaced only after the checksum has been verified. It has mode"
                                + " 0600, because it contains password hashes.",
                        "With -, the result goes to standard error. A stream that"
                                + " fails lacks its checksum, so 'pd-node snapshot' refuses"
                                + " it.")
                .example(
                        EXAMPLE, "pdctl snapshot save - | age -R recipients.txt > pd.snapshot.age");
        return group;
    }

    private static void save(Invocation call) {
        boolean piped = call.argument(0).equals(STANDARD_OUTPUT);
        if (piped && call.session().console().tty().out()) {
            throw CtlException.usage(
                    "cannot write a snapshot to a terminal",
                    "pipe it into another program, or give a file name");
        }
        Path file =
                piped
                        ? null
                        : AtomicFile.target(
                                UserFiles.expandHome(call, call.argument(0)), SAVE, EXAMPLE);
        String target = piped ? "standard output" : file.toString();
        Connection connection = call.settings().connection();
        String term = call.option(FencedLeader.OPTION);
        FencedLeader fenced = term == null ? null : FencedLeader.await(connection, term);
        SnapshotSource source =
                fenced == null
                        ? SnapshotSource.choose(connection, call.flag(SnapshotSource.ALLOW_STALE))
                        : fenced.source();
        if (source.stale()) {
            call.note(
                    source.endpoint()
                            + " could not confirm that it is up to date; the snapshot may"
                            + " lack writes after revision "
                            + source.revision());
        }
        String origin = " from " + source.endpoint() + " at revision " + source.revision();
        GrpcDryRun.stopBefore(call, SAVE + origin + " to " + target, SnapshotDownload.METHOD, null);
        SnapshotDownload download =
                new SnapshotDownload(
                        call.client(DATA_TIMEOUT).connection(),
                        source.endpoint(),
                        fenced == null ? () -> {} : fenced::requireUnchanged,
                        call::note);
        if (piped) {
            download.toOutput(call.session().console());
            call.note("wrote " + Sizes.text(download.bytes()) + origin + ", checksum verified");
            return;
        }
        String digest = download.toFile(file, call.flag(PLAINTEXT));
        Saved details =
                new Saved(
                        target,
                        download.bytes(),
                        digest,
                        source.endpoint().toString(),
                        source.revision(),
                        source.stale());
        call.show(
                new Summary(
                        "Saved "
                                + target
                                + ": "
                                + Sizes.text(download.bytes())
                                + origin
                                + ", checksum verified\n",
                        details));
    }

    @Doc(base = Success.class)
    private record Saved(
            String file,
            long bytes,
            @Doc("the SHA-256 of the file without its last 32 bytes") String checksum,
            String endpoint,
            @Doc("the snapshot has at least this revision") long revision,
            @Doc("whether the member failed the linearizable read") boolean stale) {}
}
