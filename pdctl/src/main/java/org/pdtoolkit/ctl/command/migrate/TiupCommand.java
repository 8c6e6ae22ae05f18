package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Success;

/** {@code tiup}: makes TiUP install pd-toolkit as its component {@code pd} (ADR 0028). */
public final class TiupCommand {
    private static final String OWNER_KEY = "--owner-key";
    private static final String REPLACE = "--replace";
    private static final String PIN = "--pin";

    private TiupCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group("tiup", "Makes TiUP deploy and upgrade pd-node.")
                        .about("Runs on TiUP's control machine, and sends no request to PD.");
        group.subcommand(
                        "publish",
                        "Publishes pd-toolkit to your own TiUP mirror.",
                        TiupCommand::publish)
                .needsCluster()
                .schema(Published.class)
                .argument("FILE", "pd-toolkit's TiUP package", CompletionSource.FILES)
                .option(
                        OWNER_KEY,
                        "FILE",
                        "the private key of the owner of pd",
                        CompletionSource.FILES)
                .flag(REPLACE, "replace another build of the same version")
                .option(PIN, "CLUSTER", "also pin a cluster that is patched with FILE")
                .about(
                        "Publishes the package to the current mirror as the component pd, with the"
                                + " toolkit's version, and prints the topology lines that pin it."
                                + " With the pin, 'tiup cluster deploy', 'scale-out' and 'upgrade'"
                                + " install pd-node.",
                        "The default key is the one that 'tiup mirror clone' has written into the"
                                + " mirror, or else TiUP's own. --pin edits the cluster's meta.yaml"
                                + " and restarts nothing. Exits with 7 if the mirror has another"
                                + " build of this version.")
                .example(
                        "pdctl tiup publish pd-toolkit-0.11.0-tiup.tar.gz",
                        "pdctl tiup publish pd-toolkit-0.11.0-tiup.tar.gz --pin tidb");
        return group;
    }

    /** Returns the hidden {@code migrate pin}. */
    static CommandNode pinNode() {
        return CommandNode.command(
                        "pin",
                        "Makes TiUP's upgrades keep a program, for the script from 'plan'.",
                        TiupCommand::pinAfterMove)
                .needsCluster()
                .schema(Pinned.class)
                .argument("CLUSTER", "the cluster's name in TiUP")
                .argument("FILE", "pd-toolkit's TiUP package")
                .argument("PROGRAM", "pd-node or pd-server")
                .hidden();
    }

    static Path path(Invocation call, String name) {
        try {
            return Path.of(UserFiles.expandHome(call, name)).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw CtlException.usage("no such file: " + name, "check the path");
        }
    }

    private static void publish(Invocation call) {
        TiupPackage archive = TiupPackage.read(path(call, call.argument(0)));
        Tiup tiup = new Tiup(call);
        String name = call.option(PIN);
        TiupCluster cluster = name == null ? null : tiup.cluster(name);
        if (cluster != null) {
            requirePinnable(cluster, name, archive);
        }
        String mirror = tiup.mirror();
        String what = "pd " + archive.version() + " for " + archive.platform();
        boolean needed = needsPublishing(call, tiup, mirror, archive);
        if (needed && !call.isDryRun()) {
            upload(call, tiup, mirror, archive);
        }
        if (cluster != null && !call.isDryRun()) {
            cluster.pin(archive.version());
        }
        String verb = call.isDryRun() ? "Would publish " : "Published ";
        String lines = "component_versions:\n  pd: " + archive.version() + "\n";
        String text = needed ? verb + what + " to " + mirror : mirror + " already has " + what;
        text +=
                cluster == null
                        ? ".\nAdd these lines to the topology of a new cluster:\n\n" + lines
                        : (call.isDryRun() ? ".\nWould pin " : ".\nPinned ")
                                + name
                                + " to it, so that upgrades keep pd-node.\n";
        boolean published = needed && !call.isDryRun();
        call.show(
                new Summary(
                        text,
                        new Published(
                                mirror, archive.version(), archive.platform(), published, lines)));
    }

    private static boolean needsPublishing(
            Invocation call, Tiup tiup, String mirror, TiupPackage archive) {
        if (mirror.matches("https?://tiup-mirrors\\.pingcap\\.com/?")) {
            throw CtlException.refused(
                    "TiUP uses PingCAP's mirror, to which you cannot publish",
                    "create your own with 'tiup mirror clone DIR VERSION', and run"
                            + " 'tiup mirror set DIR'");
        }
        Optional<String> published = tiup.publishedChecksum(archive);
        if (published.equals(Optional.of(archive.sha256()))) {
            return false;
        } else if (published.isPresent() && !call.flag(REPLACE)) {
            throw CtlException.refused(
                    mirror
                            + " has another build of pd "
                            + archive.version()
                            + ", with SHA-256 "
                            + published.get(),
                    "pass "
                            + REPLACE
                            + " to give this build to every cluster that is pinned to"
                            + " that version");
        }
        return true;
    }

    /** A pin on a cluster of pd-server would make the next upgrade install pd-node on its data. */
    private static void requirePinnable(TiupCluster cluster, String name, TiupPackage archive) {
        requireComponentPd(cluster);
        if (!cluster.isPatchedWith(archive)
                && !cluster.toolkitPin().equals(Optional.of(archive.version()))) {
            throw CtlException.refused(
                    "the cluster " + name + " is not patched with " + archive.file(),
                    "if it runs pd-node, run 'tiup cluster patch' with this package and --overwrite"
                            + " first. If it runs pd-server, see 'pdctl migrate'");
        }
    }

    static void requireComponentPd(TiupCluster cluster) {
        Optional<String> source = cluster.otherSource();
        if (source.isPresent()) {
            throw CtlException.refused(
                    "TiUP installs the members from the component "
                            + source.get()
                            + ", not from pd",
                    "remove that source with 'tiup cluster edit-config'");
        }
    }

    private static void upload(Invocation call, Tiup tiup, String mirror, TiupPackage archive) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "mirror",
                                "publish",
                                "pd",
                                archive.version(),
                                archive.file().toString(),
                                "pd-server"));
        command.addAll(List.of("--os", "linux", "--arch", archive.architecture()));
        Optional<Path> key =
                call.option(OWNER_KEY) == null
                        ? keyOfClone(mirror)
                        : Optional.of(path(call, call.option(OWNER_KEY)));
        key.ifPresent(file -> command.addAll(List.of("--key", file.toString())));
        try {
            tiup.succeed(command);
        } catch (CtlException e) {
            throw e.withHint(
                    "only the owner of the mirror's pd can publish it; name that key with "
                            + OWNER_KEY);
        }
        // TiUP exits with 0 after printing its usage.
        if (!tiup.isPublished(archive)) {
            throw CtlException.failed(
                    mirror + " does not list the package after 'tiup mirror publish'",
                    "check the mirror with 'tiup list pd'");
        }
    }

    private static Optional<Path> keyOfClone(String mirror) {
        try (Stream<Path> keys = Files.list(Path.of(mirror, "keys"))) {
            return keys.filter(key -> key.toString().endsWith("-pingcap.json"))
                    .sorted()
                    .findFirst();
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    /** A missing pin does not fail a move, but a pin that stays fails the way back. */
    private static void pinAfterMove(Invocation call) {
        if (call.isDryRun()) {
            throw CtlException.usage(
                    "'migrate pin' has no dry run", "run 'pdctl migrate check' with --tiup");
        }
        Tiup tiup = new Tiup(call);
        String name = call.argument(0);
        TiupCluster cluster = tiup.cluster(name);
        Path file = path(call, call.argument(1));
        String text;
        if (call.argument(2).equals("pd-server")) {
            cluster.unpin();
            text = "'tiup cluster upgrade' installs pd-server";
        } else {
            try {
                TiupPackage archive = requirePublished(tiup, cluster, file);
                cluster.pin(archive.version());
                text =
                        "pd is pinned to "
                                + archive.version()
                                + ", so 'tiup cluster upgrade' keeps pd-node";
            } catch (CtlException e) {
                text =
                        "warning: 'tiup cluster upgrade' would install pd-server, because "
                                + e.getMessage()
                                + ". Before an upgrade, run:\n    "
                                + publishCommand(file)
                                + " "
                                + PIN
                                + " "
                                + name;
            }
        }
        call.show(new Summary(text + "\n", new Pinned(text)));
    }

    /** Returns the package if a pin of its version would install it on this cluster. */
    static TiupPackage requirePublished(Tiup tiup, TiupCluster cluster, Path file) {
        requireComponentPd(cluster);
        TiupPackage archive = TiupPackage.read(file);
        if (!tiup.isPublished(archive)) {
            throw CtlException.refused(
                    "TiUP's mirror does not have this package as pd " + archive.version(),
                    "publish the package to your own mirror, before or after the move");
        }
        return archive;
    }

    static String publishCommand(Path file) {
        return "pdctl tiup publish " + ShellCommands.quoted(file.toString());
    }

    @Doc(base = Success.class)
    private record Published(
            String mirror,
            String version,
            String platform,
            @Doc("false in a dry run, or if the mirror already had the package") boolean published,
            @Doc("the lines for the topology of a new cluster") String topology) {}

    @Doc(base = Success.class)
    private record Pinned(String message) {}
}
