package org.pdtoolkit.ctl.command.debug;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.bundle.BundleWriter;
import org.pdtoolkit.ctl.bundle.MissingPart;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.units.Secrets;

/** {@code debug bundle}: saves what is needed to investigate a cluster without access to it. */
public final class DebugCommand {
    private static final String SAVE = "save a bundle";
    private static final String EXAMPLE = "pdctl debug bundle incident.zip";
    private static final String REDACT = "--redact";
    private static final String NO_REDACT = "--no-redact";
    private static final String FORCE = "--force";

    private DebugCommand() {}

    /**
     * Returns the command.
     *
     * @param runner runs the commands whose responses a bundle records
     * @param tree builds all commands, by path
     */
    public static CommandNode node(Session.Runner runner, Supplier<Map<String, CommandNode>> tree) {
        CollectedCommands commands = new CollectedCommands(runner, tree);
        CommandNode group = CommandNode.group("debug", "Collects data for an investigation.");
        group.subcommand(
                        "bundle",
                        "Saves the cluster's state, history and logs to a file.",
                        call -> bundle(call, commands))
                .needsCluster()
                .schema(Saved.class)
                .argument("FILE", "the zip file to create", CompletionSource.FILES)
                .flag(NO_REDACT, "keep region keys and table names")
                .flag(REDACT, "replace keys by numbers in the same order (the default)")
                .flag(FORCE, "replace FILE if it exists")
                .about(
                        "Saves the stores, regions, settings and doctor's findings, and from each"
                                + " member that responds its history, metrics, recent log and"
                                + " thread dump. Works without a quorum, and lists what it could"
                                + " not get. 'pdctl --bundle FILE' runs commands on the result.",
                        "Passwords, tokens, private keys and the values of clients' etcd keys are"
                                + " left out. Region keys, which can contain users' data, are"
                                + " replaced by numbers, and table names are left out. Addresses,"
                                + " other names and labels stay. FILE has mode 0600. With roles on,"
                                + " logs, thread dumps and the audit log need the role operator.")
                .example(EXAMPLE, EXAMPLE + " " + NO_REDACT);
        return group;
    }

    private static void bundle(Invocation call, CollectedCommands commands) {
        if (call.flag(REDACT) && call.flag(NO_REDACT)) {
            throw CtlException.usage(REDACT + " contradicts " + NO_REDACT, "pass only one of them");
        }
        Path target =
                AtomicFile.target(UserFiles.expandHome(call, call.argument(0)), SAVE, EXAMPLE);
        requireAbsent(call, target);
        GrpcDryRun.stopBefore(call, SAVE + " to " + target, MemberCollector.SEARCH_LOG, null);
        try (Spool spool = new Spool(target.getParent());
                AtomicFile file = new AtomicFile(target)) {
            List<MissingPart> missing = save(call, commands, spool, file);
            long bytes = Files.size(file.sync());
            requireAbsent(call, target);
            file.commit();
            call.show(summary(target, bytes, !call.flag(NO_REDACT), missing));
        } catch (IOException | UncheckedIOException e) {
            Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
            throw CtlException.failed(
                    "cannot " + SAVE + " to " + target + ": " + cause.getMessage(),
                    "check the free space and the permissions of " + target.getParent(),
                    e);
        }
    }

    private static void requireAbsent(Invocation call, Path target) {
        if (!call.flag(FORCE) && Files.exists(target)) {
            throw CtlException.usage(
                    "cannot " + SAVE + " to " + target + ": the file exists",
                    "choose another name, or pass --force to replace it");
        }
    }

    private static List<MissingPart> save(
            Invocation call, CollectedCommands commands, Spool spool, AtomicFile file)
            throws IOException {
        Progress progress = new Progress(call.session().console());
        Contents contents = new Contents(spool);
        ClusterCollector collector = new ClusterCollector(call, commands, contents, progress);
        MemberStates states = collector.collect();
        if (call.flag(NO_REDACT) && !call.tidb().isOff()) {
            collector.tables(call.tidb());
        }
        BundleOutput output = new BundleOutput(contents, collector.exchanges(), progress);
        if (!call.flag(NO_REDACT)) {
            progress.step("Sorting the keys");
            output.redact();
        }
        progress.step("Writing the archive");
        file.open();
        BundleWriter writer =
                new BundleWriter(
                        file.stream(),
                        collector.time(),
                        call.settings().endpoints(),
                        !call.flag(NO_REDACT));
        for (MemberStates.Member member : states.members()) {
            Stream<String> urls =
                    Stream.concat(
                            member.endpoints().stream().map(Endpoint::base),
                            member.clientUrls().stream().map(Secrets::hide));
            writer.member(member.label(), urls.distinct().toList());
        }
        output.write(writer);
        return output.missing();
    }

    private static Summary summary(
            Path target, long bytes, boolean redacted, List<MissingPart> missing) {
        StringBuilder text = new StringBuilder("Saved " + SafeText.oneLine(target.toString()));
        text.append(": ").append(Sizes.text(bytes));
        text.append(redacted ? ", without region keys\n" : ", with region keys\n");
        Map<String, List<String>> byReason = new LinkedHashMap<>();

        for (MissingPart part : missing) {
            byReason.computeIfAbsent(part.why(), why -> new ArrayList<>()).add(part.what());
        }
        byReason.forEach((why, what) -> {
            text.append("\nMissing: ").append(SafeText.oneLine(why)).append('\n');
            what.stream().sorted().forEach(one -> text.append("  " + SafeText.oneLine(one) + "\n"));
        });
        return new Summary(text.toString(), new Saved(target.toString(), bytes, redacted, missing));
    }

    @Doc(base = Success.class)
    private record Saved(
            String file,
            long bytes,
            boolean redacted,
            @Doc("the parts that could not be collected") List<MissingPart> missing) {}
}
