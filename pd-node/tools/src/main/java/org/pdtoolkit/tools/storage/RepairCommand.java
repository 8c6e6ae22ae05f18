package org.pdtoolkit.tools.storage;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.storage.support.FileAccess;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements the command line of {@code storage repair}. {@link MemberRepair} does the work. */
@Command(
        name = "repair",
        description = {
            "Repairs a stopped member whose data is damaged or lost, or that was removed from its"
                    + " cluster. The other members must have a quorum.",
            "Removes the member from the cluster, moves its data to DIR/set-aside-TIME, and adds"
                    + " it again under a new id. Then start the node with its usual"
                    + " configuration: it copies the data from the leader as a learner and"
                    + " becomes a voter again by itself.",
            "Refuses to replace data if the other members belong to another history, unless they"
                    + " were started from this one with --force-new-cluster.",
            "Nothing is deleted. If the command is interrupted, run it again."
        },
        footer = {
            "Examples:",
            "  pd-node storage repair /var/lib/pd-node/pd3 --config /etc/pd-node/pd3.toml",
            "  pd-node storage repair pd3 --endpoints http://10.0.1.11:2379 -- --peer-urls"
                    + " http://10.0.1.13:2380"
        })
final class RepairCommand extends ProgressCommand {
    @Parameters(index = "0", paramLabel = "DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Parameters(
            index = "1..*",
            paramLabel = "NODE-FLAG",
            description =
                    "After --, the flags that the node is started with. Its PD_NODE_* variables"
                            + " apply too.")
    private List<String> nodeFlags = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The node's configuration file, for its peer URLs and TLS files.")
    private Path configFile;

    @Option(
            names = "--endpoints",
            paramLabel = "URL",
            split = ",",
            description =
                    "Client URLs of other members, separated by commas. Default: the members that"
                            + " initial-cluster, join or the data directory name.")
    private List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "An etcd user. Needed if etcd's authentication is enabled (a root user), or if"
                            + " roles are on without client certificates (an admin).")
    private String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "File whose first line is the password of --user, or - for standard input.")
    private String passwordFile;

    @Option(
            names = "--force",
            description =
                    "Replace the data even if no damage is found, as after a CORRUPT alarm, or if"
                            + " reading it fails with an I/O error.")
    private boolean force;

    private Optional<RepairClient.Login> login = Optional.empty();

    @Override
    void prepare() throws IOException {
        for (String url : endpoints) {
            if (!url.matches("https?://.*") || !MemberUrl.isValid(url)) {
                throw usageError(
                        "invalid --endpoints '"
                                + url
                                + "': expected http://HOST:PORT or https://HOST:PORT");
            }
        }
        login = login();
    }

    @Override
    protected int call(Progress progress) throws IOException, InterruptedException {
        NodeConfig config = config();
        RepairDirectory data = new RepairDirectory(directory, config);
        try (RepairClient client = new RepairClient(config, login, streams().err())) {
            MemberRepair repair = new MemberRepair(data, client, config, streams().err());
            streams().out().println(repair.run(endpoints, force, progress));
        }
        return ExitCode.OK.number();
    }

    private Optional<RepairClient.Login> login() throws IOException {
        if ((user == null) != (passwordFile == null)) {
            throw usageError("--user and --password-file must be given together");
        }
        if (user == null) {
            return Optional.empty();
        }
        try (BufferedReader lines =
                passwordFile.equals("-")
                        ? new BufferedReader(
                                new InputStreamReader(streams().in(), StandardCharsets.UTF_8))
                        : Files.newBufferedReader(Path.of(passwordFile))) {
            if (passwordFile.equals("-")) {
                streams().err().println("reading the password of " + user + " from standard input");
            }
            return Optional.of(
                    new RepairClient.Login(user, Objects.requireNonNullElse(lines.readLine(), "")));
        }
    }

    /**
     * Loads the node's configuration. Refuses the configuration of another node, because the repair
     * would remove that member.
     */
    private NodeConfig config() throws IOException {
        List<String> flags = new ArrayList<>(nodeFlags);
        if (configFile != null) {
            flags.add("--config=" + configFile);
        }
        // Supply the same defaults as the systemd unit. A directory that does not exist may be a
        // typo, so the configuration must name it.
        Map<String, String> environment = new HashMap<>(System.getenv());
        Path real = RepairDirectory.resolved(directory);
        if (FileAccess.exists(directory)) {
            environment.putIfAbsent("PD_NODE_DEFAULT_DATA_DIR", real.toString());
        }
        String name = String.valueOf(directory.toAbsolutePath().normalize().getFileName());
        if (name.matches("[\\w.-]+")) {
            environment.putIfAbsent("PD_NODE_DEFAULT_NAME", name);
        }
        LoadResult loaded = ConfigLoader.load(flags.toArray(String[]::new), environment);
        if (loaded instanceof LoadResult.Exit exit) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "cannot use the node's configuration:\n" + exit.stderrText().strip());
        }
        NodeConfig config = ((LoadResult.Start) loaded).config();
        if (!RepairDirectory.resolved(config.dataDir()).equals(real)) {
            throw usageError(
                    Files.exists(directory)
                            ? "the configuration is for data-dir "
                                    + config.dataDir()
                                    + ", not "
                                    + directory
                                    + "; give the configuration of the node to repair"
                            : directory
                                    + ": no such directory. If the disk was replaced, create an"
                                    + " empty directory first");
        }
        if (config.forceNewCluster()) {
            throw usageError("force-new-cluster is set for this node; remove the setting first");
        }
        return config;
    }
}
