package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.configuration2.CompositeConfiguration;
import org.apache.commons.configuration2.Configuration;
import org.pdtoolkit.config.CommandLineReader.Flags;
import org.pdtoolkit.config.UnimplementedOptions.Effect;

/**
 * Reads the flags, the environment and the configuration file, and stacks them over the defaults in
 * a {@link CompositeConfiguration}. The first layer that has an option supplies its value.
 *
 * <p>Options of PD and etcd that pd-node does not implement are accepted with a warning or
 * rejected; see {@link UnimplementedOptions}. Any other unknown flag is an error. An unknown file
 * key or environment variable causes only a warning, as in PD, unless it is meant as one of the
 * {@link Restrictions}.
 */
final class ConfigSources {
    /** Options whose names are sections in other programs' files, which pd-server ignores. */
    private static final Set<String> FOREIGN_SECTIONS =
            Set.of("config", "debug", "proxy", "storage");

    private static final Set<String> LAUNCHER_VARIABLES =
            Set.of("PD_NODE_JAVA_OPTS", "PD_NODE_HEAP");
    private static final String ENVIRONMENT_PREFIX = "PD_NODE_";
    private static final String ETCD_PREFIX = "ETCD_";
    private static final String LABEL_PREFIX = "labels.";

    /** Matches the variables that Kubernetes sets for a service whose name starts with pd-node. */
    private static final String SERVICE_VARIABLE = ".*_(SERVICE_HOST|PORT)(_.*)?";

    /**
     * Variables that replace a default and so yield to the file. The systemd unit derives them from
     * its instance name.
     */
    private static final Map<String, ConfigKey<?>> DEFAULT_VARIABLES =
            Map.of(
                    "PD_NODE_DEFAULT_NAME", ConfigSchema.NAME,
                    "PD_NODE_DEFAULT_DATA_DIR", ConfigSchema.DATA_DIR);

    /** The keys of a TOML file for which pd-server takes zero to mean the default. */
    private static final Set<String> ZERO_IS_DEFAULT =
            Set.of(
                    "lease",
                    "tso-save-interval",
                    "tso-update-physical-interval",
                    "tick-interval",
                    "election-interval",
                    "leader-priority-check-interval",
                    "log.file.max-size");

    /**
     * The {@link ConfigLayer} instances in order of precedence. Read values with {@code
     * getProperty}: the typed getters would expand variable references in the user's values.
     */
    private final CompositeConfiguration layers =
            new CompositeConfiguration(ConfigLayer.defaults());

    private final ConfigLayer flagLayer;
    private final ConfigLayer defaultVariables = new ConfigLayer();

    private final Map<String, Object> clusterSettings = new LinkedHashMap<>();
    private final Map<String, String> labels = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Reads all sources. The file's path may come from a flag or from the environment. */
    ConfigSources(Flags flags, Map<String, String> environment) {
        problems.addAll(flags.problems());
        flagLayer = flags.settings();
        addLayer(flagLayer);

        addEnvironment(environment);
        addEtcdEnvironment(environment);
        if (!text(ConfigSchema.CONFIG).isEmpty()) {
            addFile(text(ConfigSchema.CONFIG));
        }
        addLayer(defaultVariables);
        Restrictions.ALL.forEach(this::refuseEmptyOverride);
        reportUnimplementedFlags();
    }

    /** Returns the value that the environment gives as the default of an option. */
    Optional<String> defaultFromEnvironment(ConfigKey<?> option) {
        return defaultVariables.find(option).map(ConfigLayer.Value::text);
    }

    /**
     * Returns the cluster-wide settings in the file by dotted key; see {@link
     * NodeConfig#clusterSettings}.
     */
    Map<String, Object> clusterSettings() {
        return clusterSettings;
    }

    /** Returns the keys of the file's table {@code labels} that are no option. */
    Map<String, String> labels() {
        return labels;
    }

    List<String> problems() {
        return problems;
    }

    List<String> unsupported() {
        return unsupported;
    }

    List<String> warnings() {
        return warnings;
    }

    /** Returns an option's value from the first layer that has it. */
    ConfigLayer.Value value(ConfigKey<?> option) {
        return (ConfigLayer.Value) layers.getProperty(option.name());
    }

    /** Returns the flag, variable or file key that supplied an option's value. */
    String origin(ConfigKey<?> option) {
        return value(option).origin();
    }

    private String text(ConfigKey<?> option) {
        return value(option).text();
    }

    /**
     * Adds a layer with lower precedence than the layers added so far, but higher than the
     * defaults.
     */
    private void addLayer(ConfigLayer source) {
        layers.addConfiguration(source);
        problems.addAll(source.problems());
    }

    /** Returns whether any listen URL uses https. */
    private boolean usesTls() {
        return Stream.of(
                        ConfigSchema.CLIENT_URLS,
                        ConfigSchema.CLIENT_HTTP_URLS,
                        EtcdKeys.METRICS_URLS,
                        ConfigSchema.PEER_URLS)
                .anyMatch(option -> text(option).contains("https://"));
    }

    /** Reports a PD or etcd security option that pd-node does not support. */
    private void reportUnsupported(String key, String shown, String text) {
        if (!usesTls() && UnimplementedOptions.needsTls(key)) {
            warnings.add(shown + " has no effect without TLS: no listen URL uses https");
        } else {
            unsupported.add(shown + " \"" + text + "\"");
        }
    }

    private void reportUnimplementedFlags() {
        Configuration flags = layers.subset(ConfigLayer.UNIMPLEMENTED);
        Set<String> ignored = new LinkedHashSet<>();
        for (Iterator<String> names = flags.getKeys(); names.hasNext(); ) {
            String flag = names.next();
            String text = (String) flags.getProperty(flag);
            if (UnimplementedOptions.ofEtcdFlag(flag).orElseThrow() == Effect.IGNORED) {
                ignored.add("--" + flag);
            } else if (!UnimplementedOptions.isOff(flag, text)) {
                reportUnsupported(flag, "--" + flag, text);
            }
        }
        if (!ignored.isEmpty()) {
            warnings.add("ignored because not implemented: " + String.join(", ", ignored));
        }
    }

    private void addEnvironment(Map<String, String> environment) {
        Map<String, ConfigKey<?>> known = new LinkedHashMap<>();
        ConfigSchema.options().forEach(option -> known.put(option.environmentName(), option));
        ConfigLayer source = new ConfigLayer();
        new TreeMap<>(environment)
                .forEach((variable, text) -> {
                    ConfigKey<?> option = known.get(variable);
                    if (option != null) {
                        source.add(option, text, variable);
                    } else if (DEFAULT_VARIABLES.containsKey(variable)) {
                        defaultVariables.add(DEFAULT_VARIABLES.get(variable), text, variable);
                    } else if (variable.startsWith(ENVIRONMENT_PREFIX)
                            && !LAUNCHER_VARIABLES.contains(variable)) {
                        reportUnknown(
                                "environment variable "
                                        + variable
                                        + Suggestion.of(variable, known.keySet()),
                                variable.matches(SERVICE_VARIABLE)
                                        ? ""
                                        : variable.substring(ENVIRONMENT_PREFIX.length()),
                                text);
                    }
                });
        addLayer(source);
    }

    /**
     * Adds the {@code ETCD_*} variables with lower precedence than the {@code PD_NODE_*} variables,
     * so that the output of {@code etcdctl member add} can be exported unchanged. Unknown variables
     * cause no warning, because other programs use the prefix too.
     */
    private void addEtcdEnvironment(Map<String, String> environment) {
        if (environment.keySet().stream().noneMatch(name -> name.startsWith(ETCD_PREFIX))) {
            return;
        }
        ConfigLayer source = new ConfigLayer();
        for (ConfigKey<?> option : ConfigSchema.options()) {
            for (String spelling : option.etcdFlagNames()) {
                String variable = etcdVariable(spelling);
                if (environment.containsKey(variable)) {
                    source.add(option, environment.get(variable), variable);
                }
            }
        }
        for (String flag : UnimplementedOptions.etcdFlags()) {
            for (String spelling : List.of(flag, CommandLineReader.EXPERIMENTAL + flag)) {
                // etcd treats an empty variable as unset.
                Optional.ofNullable(environment.get(etcdVariable(spelling)))
                        .filter(text -> !text.isBlank())
                        .ifPresent(text -> source.addUnimplemented(spelling, text));
            }
        }
        addLayer(source);
    }

    private static String etcdVariable(String spelling) {
        return ETCD_PREFIX + spelling.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private void addFile(String name) {
        Map<String, String> content = new LinkedHashMap<>();
        boolean yaml;
        try {
            ConfigFile.Content file = ConfigFile.read(ConfigSchema.CONFIG.parse(name));
            file.values()
                    .forEach((key, value) -> {
                        if (UnimplementedOptions.isClusterSetting(key)
                                && !Restrictions.isMeantBy(key)) {
                            clusterSettings.put(key, ConfigFile.exact(value));
                        } else {
                            content.put(key, ConfigFile.text(value));
                        }
                    });
            yaml = file.yaml();
        } catch (ConfigValueException e) {
            problems.add(origin(ConfigSchema.CONFIG) + ": " + e.getMessage());
            return;
        }
        if (!yaml) {
            ZERO_IS_DEFAULT.forEach(key ->
                    content.computeIfPresent(
                            key, (same, text) -> text.matches("0(ms|s|m|h)?") ? null : text));
        }
        for (String[] keys : UnimplementedOptions.PD_DEPRECATED_KEYS) {
            if (content.containsKey(keys[1]) && content.remove(keys[0]) != null) {
                warnings.add(
                        keys[0]
                                + " in "
                                + name
                                + " is deprecated and ignored, because "
                                + keys[1]
                                + " is also set");
            }
        }
        ConfigLayer source = new ConfigLayer();
        for (ConfigKey<?> option : ConfigSchema.options()) {
            for (String key : option.fileKeys()) {
                String text = content.remove(key);
                // A blank value selects the default, which may come from the environment.
                if (text != null
                        && !(text.isBlank() && defaultVariables.find(option).isPresent())) {
                    String value = yaml ? EtcdFileKeys.value(option, text) : text;
                    source.add(option, value, key + " in " + name);
                }
            }
        }
        if (yaml) {
            addEtcdKeys(content, name, source);
        }
        addLayer(source);
        reportOverriddenKeys(source);
        reportRemainingFileKeys(content, name);
    }

    /** Refuses an empty value, as from an unset shell variable, that hides a lower layer's. */
    private void refuseEmptyOverride(ConfigKey<?> option) {
        ConfigLayer.Value used = value(option);
        for (int i = 0; used.isDefault() && i < layers.getNumberOfConfigurations(); i++) {
            if (layers.getConfiguration(i).getProperty(option.name())
                            instanceof ConfigLayer.Value hidden
                    && !hidden.isDefault()
                    && ConfigLayer.differ(option, used.text(), hidden.text())) {
                problems.add(
                        "the empty value of %s would turn off %s; remove one of them"
                                .formatted(used.origin(), hidden.origin()));
            }
        }
    }

    /** Warns of each key of the file to which an environment variable gives another value. */
    private void reportOverriddenKeys(ConfigLayer file) {
        for (ConfigKey<?> option : ConfigSchema.options()) {
            Optional<ConfigLayer.Value> written =
                    file.find(option).filter(value -> !value.isDefault());
            if (written.isEmpty() || flagLayer.find(option).isPresent()) {
                continue;
            }
            ConfigLayer.Value used = value(option);
            if (ConfigLayer.differ(option, used.text(), written.get().text())) {
                String values =
                        ": using \"%s\", not \"%s\"".formatted(used.text(), written.get().text());
                warnings.add(
                        "environment variable "
                                + used.origin()
                                + " overrides "
                                + written.get().origin()
                                + (option.secret() ? "" : values));
            }
        }
    }

    /** Adds the keys of an etcd YAML file. */
    private static void addEtcdKeys(Map<String, String> content, String file, ConfigLayer source) {
        for (String key : List.copyOf(content.keySet())) {
            String flag = EtcdFileKeys.flag(key);
            Optional<ConfigKey<?>> option = ConfigSchema.byFlag(flag);
            if (option.isPresent()) {
                String value = EtcdFileKeys.value(option.get(), content.remove(key));
                source.add(option.get(), value, key + " in " + file);
            } else if (UnimplementedOptions.ofEtcdFlag(flag).isPresent()) {
                String text = content.remove(key);
                if (!text.isEmpty()) {
                    source.addUnimplemented(flag, text);
                }
            }
        }
    }

    private void reportRemainingFileKeys(Map<String, String> content, String file) {
        Map<String, List<String>> ignored = new TreeMap<>();
        content.forEach((key, text) -> {
            if (key.startsWith(LABEL_PREFIX) && !Restrictions.isNamedBy(key)) {
                labels.put(key.substring(LABEL_PREFIX.length()), text);
            } else if (!UnimplementedOptions.ignoresFileKey(key) || Restrictions.isNamedBy(key)) {
                reportUnknownKey(key, text, file);
            } else {
                int dot = key.indexOf('.');
                String table = dot < 0 ? "" : "[" + key.substring(0, dot) + "] ";
                ignored.computeIfAbsent(table, t -> new ArrayList<>()).add(key.substring(dot + 1));
            }
        });
        ignored.forEach((table, keys) ->
                warnings.add(
                        table + "ignored because not implemented: " + String.join(", ", keys)));
    }

    /** Refuses a known section or option of the wrong shape, whose settings would be lost. */
    private void reportUnknownKey(String key, String text, String file) {
        Set<String> known = knownFileKeys();
        String parent = "";
        for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', dot + 1)) {
            parent = takesValue(key.substring(0, dot), known) ? key.substring(0, dot) : parent;
        }
        if (isSection(key, known) && !text.isBlank()) {
            problems.add(key + " in " + file + " is a section: expected keys in it, not a value");
        } else if (!parent.isEmpty()) {
            problems.add(
                    "invalid key %s in %s: %s takes a value, not keys"
                            .formatted(key, file, parent));
        } else {
            reportUnknown("key " + key + " in " + file + Suggestion.of(key, known), key, text);
        }
    }

    private void reportUnknown(String shown, String name, String text) {
        if (!text.isBlank() && Restrictions.isMeantBy(name)) {
            problems.add(
                    "unknown "
                            + shown
                            + " (a security setting is never ignored: correct or remove it)");
        } else {
            warnings.add("unknown " + shown);
        }
    }

    private static boolean takesValue(String key, Set<String> known) {
        boolean option =
                ConfigSchema.options().stream().anyMatch(o -> o.fileKeys().contains(key))
                        || ConfigSchema.byFlag(EtcdFileKeys.flag(key)).isPresent();
        return option && !isSection(key, known) && !FOREIGN_SECTIONS.contains(key);
    }

    private static boolean isSection(String key, Set<String> known) {
        return EtcdFileKeys.SECTIONS.contains(key)
                || known.stream().anyMatch(other -> other.startsWith(key + "."));
    }

    private static Set<String> knownFileKeys() {
        Set<String> known = new LinkedHashSet<>();
        ConfigSchema.options().forEach(option -> known.addAll(option.fileKeys()));
        UnimplementedOptions.pdTables()
                .forEach((table, keys) ->
                        keys.stream()
                                .filter(key -> !key.equals("*"))
                                .map(key -> table.isEmpty() ? key : table + "." + key)
                                .forEach(known::add));
        return known;
    }
}
