package org.pdtoolkit.ctl.command.migrate;

import static org.pdtoolkit.ctl.cli.ShellCommands.quoted;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.units.PdRelease;

/** {@code migrate plan}: inserts the description of a cluster into {@code migrate.bash}. */
final class MigrationScript {
    static final String UNIT = "--unit";
    static final String TIUP = "--tiup";
    static final String PACKAGE = "--package";

    /** The keys of a member's configuration that pd-node always gets. */
    private static final List<String> ADDRESS_KEYS =
            List.of(
                    "name",
                    "client-urls",
                    "advertise-client-urls",
                    "peer-urls",
                    "advertise-peer-urls");

    private final Invocation call;
    private final LiveCluster cluster;
    private final boolean tiup;

    private MigrationScript(Invocation call) {
        this.call = call;
        this.cluster = new LiveCluster(call);
        this.tiup = call.option(TIUP) != null;
    }

    static void print(Invocation call) {
        boolean tiup = call.option(TIUP) != null;
        if (tiup == (call.option(UNIT) != null) || tiup != (call.option(PACKAGE) != null)) {
            throw CtlException.usage(
                    "'migrate plan' needs either --unit, or --tiup with --package",
                    "for example: pdctl migrate plan --unit pd.service > migrate.sh");
        }
        String name = call.option(tiup ? TIUP : UNIT);
        if (!name.matches("\\w[\\w@:.{}-]*")) {
            throw CtlException.usage(
                    "invalid " + (tiup ? TIUP : UNIT) + " '" + name + "': expected a name",
                    tiup
                            ? "'tiup cluster list' shows the names"
                            : "for example: --unit pd.service");
        }
        String script =
                Resources.text("migrate.bash")
                        .replace("# @CLUSTER@\n", new MigrationScript(call).description());
        call.show(new Summary(script, new Plan(script)));
    }

    private String description() {
        String archive = tiup ? file(call.option(PACKAGE)) : "";
        if (cluster.isPdNode()) {
            throw CtlException.refused(
                    "pd-node already serves this cluster, so pd-server's directories are unknown",
                    "to go back, use the script that moved the cluster: bash migrate.sh back");
        }
        for (String version : cluster.versions()) {
            if (PdRelease.forMove(version).isEmpty()) {
                throw CtlException.refused(
                        ReleaseChecks.unsupported(version), ReleaseChecks.USE_SUPPORTED);
            }
        }
        StringBuilder text = new StringBuilder();
        text.append("# The way back writes the data for this version of pd-server.\n");
        text.append("pd_version=").append(quoted(cluster.version())).append('\n');
        text.append("cluster_id=").append(quoted(cluster.id())).append('\n');
        text.append("pdctl_flags=(").append(words(tlsFlags().stream())).append(")\n");
        cluster.settings()
                .masterKey()
                .ifPresent(
                        key -> text.append("master_key=").append(quoted(key.path())).append('\n'));
        text.append("deployment=").append(tiup ? "tiup" : "systemd").append('\n');
        if (tiup) {
            text.append("tiup_cluster=").append(quoted(call.option(TIUP))).append('\n');
            text.append("tiup_package=").append(quoted(archive)).append('\n');
        }
        cluster.members().forEach(member -> text.append(member(member)));
        return text.toString();
    }

    private List<String> tlsFlags() {
        Connection connection = call.settings().connection();
        List<String> flags = new ArrayList<>();
        List<String> names = List.of("--cacert", "--cert", "--key");
        List<String> files = List.of(connection.cacert(), connection.cert(), connection.key());
        for (int i = 0; i < names.size(); i++) {
            if (!files.get(i).isEmpty()) {
                flags.addAll(List.of(names.get(i), file(files.get(i))));
            }
        }
        return flags;
    }

    /** Returns the absolute path of a file that must exist. */
    private String file(String name) {
        try {
            Path path = Path.of(UserFiles.expandHome(call, name)).toAbsolutePath();
            if (Files.isRegularFile(path)) {
                return path.toString();
            }
            if (Files.exists(path)) {
                throw CtlException.usage(
                        name + " is not a regular file",
                        "the script reads it when it runs, so pass a file instead of a pipe");
            }
        } catch (InvalidPathException e) {
            // Reported below, like a missing file.
        }
        throw CtlException.usage("no such file: " + name, "check the path");
    }

    private String member(MemberStates.Member member) {
        if (member.failure() != null) {
            throw unusable(member, member.failure().getMessage());
        }
        Object config = cluster.configOf(member);
        String url = member.endpoints().get(0).toString();
        String host = ShellCommands.host(url);
        ConfigApi.Config own = Json.convert(ConfigApi.Config.class, config);
        String dataDir = own.dataDir();
        if (!member.name().matches("\\w[\\w.-]*") || host.isEmpty()) {
            throw unusable(
                    member, "its name or host cannot be part of a unit name or an ssh command");
        } else if (!own.name().equals(member.name())) {
            throw unusable(member, url + " returned the configuration of another member");
        } else if (!dataDir.startsWith("/")) {
            throw unusable(member, "its data-dir '" + dataDir + "' is not an absolute path");
        }
        String unit =
                tiup
                        ? "pd-" + URI.create(url).getPort() + ".service"
                        : call.option(UNIT).replace("{name}", member.name());
        String line =
                "member "
                        + words(
                                Stream.of(
                                        member.name(),
                                        host,
                                        url,
                                        String.join(",", member.peerUrls()),
                                        unit,
                                        dataDir));
        return line
                + " "
                + (tiup ? quoted(binDirectory(member)) : "\\\n    " + nodeConfig(config))
                + "\n";
    }

    private String binDirectory(MemberStates.Member member) {
        return cluster.get(MemberApi.MEMBERS).members().stream()
                .filter(item -> item.name().equals(member.name()))
                .map(MemberApi.Member::deployPath)
                .filter(path -> path.matches("/.*/bin"))
                .findFirst()
                .orElseThrow(() ->
                        unusable(
                                member,
                                "it does not run from a directory named bin," + " as with TiUP"));
    }

    /** Returns the lines of pd-node's configuration file, each as a word for the shell. */
    private String nodeConfig(Object config) {
        MemberSettings settings = MemberSettings.of(cluster, config);
        String version =
                PdRelease.parse(cluster.version())
                        .filter(PdRelease::isSupported)
                        .map(PdRelease::toString)
                        .orElse("");
        String announced =
                version.isEmpty()
                        ? ""
                        : " \\\n    " + quoted("announced-version = " + Json.compact(version));
        return Stream.concat(ADDRESS_KEYS.stream(), settings.changed().stream())
                .filter(key -> settings.get(key) != null)
                // JSON's strings, numbers and lists are also valid in TOML.
                .map(key ->
                        quoted(key.replace("-v2", "") + " = " + Json.compact(settings.get(key))))
                .collect(Collectors.joining(" \\\n    ", "", announced));
    }

    private static String words(Stream<String> words) {
        return words.map(ShellCommands::quoted).collect(Collectors.joining(" "));
    }

    private static CtlException unusable(MemberStates.Member member, String why) {
        return CtlException.refused(
                "cannot plan the move of " + member.label() + ": " + why,
                "fix or delete the member; 'pdctl migrate check' lists other obstacles");
    }

    @Doc(base = Success.class)
    record Plan(@Doc("the Bash script") String script) {}
}
