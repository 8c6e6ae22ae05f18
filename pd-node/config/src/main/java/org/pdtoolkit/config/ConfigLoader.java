package org.pdtoolkit.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.config.CommandLineReader.Flags;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.StorageFormat;
import org.pdtoolkit.units.Secrets;

/**
 * Loads and validates a {@link NodeConfig}. Flags override the environment, which overrides the
 * file, which overrides the defaults.
 *
 * <p>The loader collects all problems and reports them together. It creates no files and opens none
 * for writing, so a rejected configuration has no side effects.
 *
 * <p>May be called from any thread. Blocks while it reads the file, and on DNS if it must compare
 * host names with addresses.
 */
public final class ConfigLoader {
    private static final Path KERNEL_HOSTNAME = Path.of("/proc/sys/kernel/hostname");

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    /** Matches the parts of a message that may have a password: a quoted value, or a URL. */
    private static final Pattern QUOTED_INPUT =
            Pattern.compile("(?<!\\S)(?:\"[^\"@]*+@[^\"]*+\"|\\S*?://\\S*)");

    private static final Set<ConfigKey<?>> PD_DURATIONS =
            Set.of(ConfigSchema.TICK_INTERVAL, ConfigSchema.ELECTION_INTERVAL);

    private final ConfigSources sources;
    private final Map<ConfigKey<?>, Object> values = new LinkedHashMap<>();
    private final Set<ConfigKey<?>> given = new HashSet<>();
    private final Set<ConfigKey<?>> invalidOptions = new HashSet<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();

    /**
     * Validates the cluster-wide settings in the configuration file, such as {@code
     * replication.max-replicas}. The caller supplies this check, because this package does not know
     * those settings.
     */
    public interface ClusterSettingsCheck {
        /**
         * Adds a message to {@code problems} or {@code warnings} for each invalid or questionable
         * setting.
         *
         * @param keys the cluster-wide settings in the file by dotted key, as in {@link
         *     NodeConfig#clusterSettings}
         */
        void check(Map<String, Object> keys, List<String> problems, List<String> warnings);
    }

    private ConfigLoader(ConfigSources sources) {
        this.sources = sources;
        problems.addAll(sources.problems());
        unsupported.addAll(sources.unsupported());
    }

    /** Loads the configuration without validating the cluster-wide settings in the file. */
    public static LoadResult load(String[] args, Map<String, String> environment) {
        return load(args, environment, (keys, problems, warnings) -> {});
    }

    /**
     * Loads and validates the configuration.
     *
     * @param args the command line without the program name
     * @param environment usually {@link System#getenv()}
     * @return the configuration to start with, or the output and exit code
     */
    public static LoadResult load(
            String[] args, Map<String, String> environment, ClusterSettingsCheck check) {
        Flags flags = CommandLineReader.read(args);
        if (flags.help()) {
            return new LoadResult.Exit(LoadResult.EXIT_OK, HelpText.help(), "");
        }
        ConfigLoader loader = new ConfigLoader(new ConfigSources(flags, environment));
        return flags.version() ? loader.version() : loader.resolve(check);
    }

    /**
     * Returns the storage of the node with a configuration file, whatever its other options are.
     *
     * @throws StorageException.Incompatible if the file, these options or the key are unusable
     */
    public static StorageChoice storageOf(Path file, Map<String, String> environment) {
        Flags flags = CommandLineReader.read(new String[] {"--config=" + file});
        ConfigLoader loader = new ConfigLoader(new ConfigSources(flags, environment));
        EncryptionKeys.ROWS.forEach(loader::parse);
        loader.parse(ConfigSchema.STORAGE);
        loader.parse(ConfigSchema.STORAGE_OPTIONS);
        NodeConfig config = new NodeConfig(loader.values, Map.of(), Map.of());
        EncryptionKeys.check(config, loader.problems, new ArrayList<>());
        if (!loader.problems.isEmpty()) {
            throw new StorageException.Incompatible(printable(String.join("; ", loader.problems)));
        }
        return config.storageChoice();
    }

    /** Returns the output of {@code --version}, which succeeds even if options are invalid. */
    private LoadResult version() {
        parse(ConfigSchema.ANNOUNCED_VERSION);
        String announced = new NodeConfig(values, Map.of(), Map.of()).announcedVersion();
        return new LoadResult.Exit(LoadResult.EXIT_OK, HelpText.version(announced), "");
    }

    /** Returns the release of the toolkit, such as v0.10.0. */
    public static String release() {
        return HelpText.release();
    }

    private LoadResult resolve(ClusterSettingsCheck check) {
        ConfigSchema.options().forEach(this::parse);
        derive();
        NodeConfig config = new NodeConfig(values, sources.clusterSettings(), sources.labels());
        ConfigValidator rules = new ConfigValidator(config, given, invalidOptions, sources::origin);
        rules.check();
        problems.addAll(rules.problems());
        unsupported.addAll(rules.unsupported());
        List<String> warnings = new ArrayList<>(sources.warnings());
        warnings.addAll(rules.warnings());
        checkAbandonedData(config);

        if (!config.clusterSettings().isEmpty()) {
            checkClusterSettings(config, check, warnings);
        }
        if (!problems.isEmpty() || !unsupported.isEmpty()) {
            return errorResult();
        }
        if (config.find(ConfigSchema.CONFIG_CHECK).orElse(false)) {
            // Print the same success message as pd-server.
            String found =
                    warnings.isEmpty()
                            ? "config check successful"
                            : warnings.stream()
                                    .map(ConfigLoader::printable)
                                    .collect(Collectors.joining("\n"));
            return new LoadResult.Exit(LoadResult.EXIT_OK, found + "\n", "");
        }
        return new LoadResult.Start(config, warnings);
    }

    /**
     * Validates the cluster-wide settings in the file. A member that already has data gets warnings
     * instead of errors, because its cluster may never read these values.
     */
    private void checkClusterSettings(
            NodeConfig config, ClusterSettingsCheck check, List<String> warnings) {
        String file = config.find(ConfigSchema.CONFIG).orElseThrow() + ": ";
        if (config.etcdOnly()) {
            warnings.add(file + "PD cluster settings have no effect with etcd-only");
            return;
        }
        List<String> invalid = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        check.check(config.clusterSettings(), invalid, notes);
        notes.forEach(note -> warnings.add(file + note));
        boolean hasData = hasData(config.dataDir());
        for (String problem : invalid) {
            if (hasData && !config.find(ConfigSchema.CONFIG_CHECK).orElse(false)) {
                warnings.add(
                        file + problem + "; ignored because the data directory already holds data");
            } else {
                problems.add(file + problem);
            }
        }
    }

    /** Refuses to start empty while the unit's directory holds data. */
    private void checkAbandonedData(NodeConfig config) {
        String other = sources.defaultFromEnvironment(ConfigSchema.DATA_DIR).orElse("");
        if (!other.isEmpty()
                && !invalidOptions.contains(ConfigSchema.DATA_DIR)
                && Files.isReadable(Path.of(other))
                && hasData(Path.of(other))
                && !hasData(config.dataDir())) {
            problems.add(
                    ("%1$s is %2$s, which holds no data, but %3$s does; remove the"
                                    + " setting to use that data, or rename %3$s to start empty")
                            .formatted(
                                    sources.origin(ConfigSchema.DATA_DIR),
                                    config.dataDir(),
                                    other));
        }
    }

    /** Escapes the control characters and hides the passwords of a message that quotes input. */
    private static String printable(String message) {
        String safe =
                message.contains("@")
                        ? QUOTED_INPUT
                                .matcher(message)
                                .replaceAll(input ->
                                        Matcher.quoteReplacement(
                                                Secrets.hideInValue(input.group())))
                        : message;
        return UNPRINTABLE
                .matcher(safe)
                .replaceAll(match -> "\\\\u%04x".formatted(match.group().codePointAt(0)));
    }

    private static boolean hasData(Path dataDir) {
        try {
            return StorageFormat.of(dataDir).isPresent();
        } catch (IOException | StorageException e) {
            // Assume that the directory has data. The storage backend reports the error when it
            // opens the directory.
            return true;
        }
    }

    private <T> void parse(ConfigKey<T> option) {
        ConfigLayer.Value value = sources.value(option);
        if (value.text().isEmpty()) {
            return;
        }
        if (!value.isDefault()) {
            given.add(option);
        }
        try {
            requireUnit(option, value.text());
            String text =
                    option == ConfigSchema.JOIN
                            ? Urls.completeList(
                                    value.text(), sources.value(ConfigSchema.CLIENT_URLS).text())
                            : value.text();
            values.put(option, option.parse(text));
        } catch (ConfigValueException e) {
            // Fall back to the default, so that the rules for other options can still be checked.
            parseDefault(option).ifPresent(fallback -> values.put(option, fallback));
            invalidOptions.add(option);
            problems.add(sources.origin(option) + ": " + e.getMessage());
        }
    }

    /**
     * Rejects a PD-style tick or election interval that has no unit. With etcd's flag names a bare
     * number means milliseconds, but a PD user who writes 10 probably means seconds.
     */
    private void requireUnit(ConfigKey<?> option, String text) throws ConfigValueException {
        boolean pdNamed =
                sources.origin(option)
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-')
                        .contains(option.name());
        if (PD_DURATIONS.contains(option) && pdNamed && ConfigDuration.isWholeNumber(text)) {
            throw new ConfigValueException(
                    "missing unit in \"%1$s\"; write \"%1$ss\" or \"%1$sms\"".formatted(text));
        }
    }

    private static <T> Optional<T> parseDefault(ConfigKey<T> option) {
        if (option.defaultText().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(option.parse(option.defaultText()));
        } catch (ConfigValueException e) {
            throw new IllegalStateException("invalid default of " + option, e);
        }
    }

    /** Sets the defaults that are derived from other options, in dependency order. */
    private void derive() {
        boolean encrypted = EncryptionKeys.isOn(new NodeConfig(values, Map.of(), Map.of()));
        values.putIfAbsent(LogKeys.REDACT_INFO_LOG, Boolean.toString(encrypted));
        if (!values.containsKey(ConfigSchema.NAME)) {
            values.put(ConfigSchema.NAME, "pd-" + hostname());
        }
        Object name = values.get(ConfigSchema.NAME);
        values.computeIfAbsent(ConfigSchema.DATA_DIR, option -> defaultDataDir("default." + name));
        values.computeIfAbsent(
                ConfigSchema.ADVERTISE_CLIENT_URLS, option -> values.get(ConfigSchema.CLIENT_URLS));
        values.computeIfAbsent(
                ConfigSchema.ADVERTISE_PEER_URLS, option -> values.get(ConfigSchema.PEER_URLS));
        if (ConfigValidator.DISCOVERIES.stream().anyMatch(given::contains)) {
            return;
        }
        NodeConfig soFar = new NodeConfig(values, Map.of(), Map.of());
        values.computeIfAbsent(
                ConfigSchema.INITIAL_CLUSTER,
                option ->
                        Map.of(
                                soFar.name(),
                                soFar.advertisePeerUrls().stream().map(URI::toString).toList()));
    }

    private Path defaultDataDir(String text) {
        try {
            return ConfigSchema.DATA_DIR.parse(text);
        } catch (ConfigValueException e) {
            problems.add("data-dir: " + e.getMessage());
            return Path.of("default");
        }
    }

    /** Returns the host name. Prefers the kernel's value, because a DNS lookup can take seconds. */
    private static String hostname() {
        try {
            if (Files.isReadable(KERNEL_HOSTNAME)) {
                return Files.readString(KERNEL_HOSTNAME).strip();
            }
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        } catch (IOException e) {
            throw new IllegalStateException("cannot read " + KERNEL_HOSTNAME, e);
        }
    }

    private LoadResult errorResult() {
        boolean usage = !problems.isEmpty();
        List<String> items = new ArrayList<>(problems);
        unsupported.forEach(item -> items.add(item + " is not supported yet"));
        // A reload runs the check while the member keeps running.
        boolean check = Boolean.TRUE.equals(values.get(ConfigSchema.CONFIG_CHECK));
        StringBuilder text =
                new StringBuilder(check ? "pd-node: invalid configuration" : LoadResult.NOT_STARTED)
                        .append(", ");
        text.append(items.size() == 1 ? "1 problem" : items.size() + " problems").append(":\n");
        items.forEach(item -> text.append("  ").append(printable(item)).append('\n'));
        text.append(
                usage
                        ? "See 'pd-node --help' for the flags and pd-node.conf(5) for the"
                                + " file keys.\n"
                        : "Remove these settings to start the node.\n");
        return new LoadResult.Exit(
                usage ? LoadResult.EXIT_USAGE : LoadResult.EXIT_NOT_SUPPORTED_YET,
                "",
                text.toString());
    }
}
