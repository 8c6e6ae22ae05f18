package org.pdtoolkit.ctl.command;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.View;

/** {@code version} and {@code -V}: prints the version and build information. */
final class VersionCommand {
    private VersionCommand() {}

    static CommandNode node() {
        return CommandNode.command("version", "Shows the version of pdctl.", VersionCommand::show)
                .readsBundle()
                .schema("version")
                .example("pdctl version");
    }

    static void show(Invocation call) {
        record Build(
                String releaseVersion,
                String edition,
                String kernelType,
                String gitHash,
                String gitBranch,
                String buildTime) {}
        Properties file = new Properties();
        try (InputStream in = VersionCommand.class.getResourceAsStream("/pdctl-build.properties")) {
            file.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Build build =
                new Build(
                        file.getProperty("version"),
                        "Community",
                        "Classic",
                        file.getProperty("git.hash"),
                        file.getProperty("git.branch"),
                        file.getProperty("time"));
        call.show(
                new View() {
                    @Override
                    public String raw() {
                        return "Release Version: v"
                                + build.releaseVersion
                                + "\nEdition: "
                                + build.edition
                                + "\nKernel Type: "
                                + build.kernelType
                                + "\nGit Commit Hash: "
                                + build.gitHash
                                + "\nGit Branch: "
                                + build.gitBranch
                                + "\nUTC Build Time:  "
                                + build.buildTime
                                + "\n";
                    }

                    @Override
                    public Object tree() {
                        return Json.tree(build);
                    }
                });
    }
}
