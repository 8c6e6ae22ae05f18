package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.render.RecordView;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.render.RecordView;

/** {@code version} and {@code -V}: prints the version and build information. */
final class VersionCommand {
    private VersionCommand() {}

    static CommandNode node() {
        return CommandNode.command("version", "Shows the version of pdctl.", VersionCommand::show)
                .readsBundle()
                .schema(Build.class)
                .example("pdctl version");
    }

    static void show(Invocation call) {
        Properties file = new Properties();
        try (InputStream in = VersionCommand.class.getResourceAsStream("/pdctl-build.properties")) {
            file.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        call.show(
                new Build(
                        file.getProperty("version"),
                        "Community",
                        "Classic",
                        file.getProperty("git.hash"),
                        file.getProperty("git.branch"),
                        file.getProperty("time")));
    }

    private record Build(
            String releaseVersion,
            String edition,
            String kernelType,
            String gitHash,
            String gitBranch,
            String buildTime)
            implements RecordView {
        @Override
        public String raw() {
            return """
            Release Version: v%s
            Edition: %s
            Kernel Type: %s
            Git Commit Hash: %s
            Git Branch: %s
            UTC Build Time:  %s
            """
                    .formatted(releaseVersion, edition, kernelType, gitHash, gitBranch, buildTime);
        }
    }
}
