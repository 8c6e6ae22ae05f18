package org.pdtoolkit.ctl.command.migrate;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.MemberStates;

/** The checks of {@code migrate check --tiup}, which read TiUP's files and its mirror. */
final class TiupChecks {
    private final Tiup tiup;
    private final String name;
    private final TiupCluster files;
    private final Path archive;
    private final CheckReport report;

    /** TiUP's ids of the members; empty until {@link #members} has run. */
    private List<String> listed = List.of();

    TiupChecks(Invocation call, CheckReport report) {
        tiup = new Tiup(call);
        name = call.option(MigrationScript.TIUP);
        files = tiup.cluster(name);
        archive = TiupCommand.path(call, call.option(MigrationScript.PACKAGE));
        this.report = report;
    }

    /** Checks that TiUP's cluster of this name is the running one. */
    void members(LiveCluster cluster) {
        listed = tiup.members(name);
        for (MemberStates.Member member : cluster.members()) {
            List<String> addresses =
                    member.endpoints().stream()
                            .map(endpoint -> URI.create(endpoint.toString()).getAuthority())
                            .toList();
            if (addresses.stream()
                    .noneMatch(one -> listed.contains(one) || files.advertises(one))) {
                report.failed(
                        "tiup",
                        "TiUP's cluster "
                                + name
                                + " has the members "
                                + String.join(" ", listed)
                                + ", but not "
                                + member.label()
                                + " at "
                                + String.join(" ", addresses),
                        "check the name with 'tiup cluster list'");
            }
        }
    }

    boolean announcesVersion() {
        return files.hasDeployedSetting("announced-version", listed);
    }

    /** Reports what an upgrade would install after the move. */
    void upgrades(boolean back) {
        if (back) {
            report.ok(
                    "upgrades",
                    files.toolkitPin()
                            .map(version ->
                                    "the way back removes the pin of pd "
                                            + version
                                            + ", so 'tiup cluster upgrade' will"
                                            + " install pd-server")
                            .orElse(
                                    "pd is not pinned to pd-node, so 'tiup cluster"
                                            + " upgrade' installs pd-server; it is safe only"
                                            + " after the way back"));
            return;
        }
        try {
            String version = TiupCommand.requirePublished(tiup, files, archive).version();
            report.ok(
                    "upgrades",
                    "the move pins pd to "
                            + version
                            + ", so 'tiup cluster upgrade' will keep pd-node");
        } catch (CtlException e) {
            Cancellation.check();
            report.warning(
                    "upgrades",
                    "'tiup cluster upgrade' would install pd-server, which cannot start"
                            + " on pd-node's data, because "
                            + e.getMessage(),
                    e.hint(),
                    TiupCommand.publishCommand(archive));
        }
    }
}
