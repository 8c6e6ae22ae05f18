package org.pdtoolkit.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.configuration2.BaseConfiguration;
import org.apache.commons.configuration2.CompositeConfiguration;
import org.pdtoolkit.config.CommandLineReader.Flags;
import org.pdtoolkit.config.ForeignKeys.Effect;

/**
 * The texts of all rows from flags, environment and file, the first source that has a key winning.
 *
 * <p>Keys of PD and etcd that have no row are sorted out here: accepted with a warning or refused
 * ({@link ForeignKeys}). Any other unknown flag is a problem; an unknown key of a file or variable
 * of the environment is worth a warning, as in PD.
 */
final class ConfigSources {
    private static final String JAVA_OPTIONS = "PD_NODE_JAVA_OPTS";
    private static final String ENVIRONMENT_PREFIX = "PD_NODE_";
    private static final String ETCD_PREFIX = "ETCD_";

    /** Row name to text; the layer that was added first wins. */
    private final CompositeConfiguration layers = new CompositeConfiguration();

    /** How the winning layer spells the row, for messages. */
    private final Map<ConfigKey<?>, String> origins = new LinkedHashMap<>();

    private final Map<String, Object> clusterSettings = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** Reads all sources; the file's name may come from a flag or from the environment. */
    ConfigSources(Flags flags, Map<String, String> environment) {
        problems.addAll(flags.problems());
        addLayer(flags.settings());
        addEnvironment(environment);
        Map<String, String> foreign = addEtcdEnvironment(environment);
        foreign.putAll(flags.foreign());
        text(ConfigSchema.CONFIG).ifPresent(name -> addFile(name, foreign));
        originalFlags(foreign);
    }

    /** See {@link NodeConfig#clusterSettings}. */
    Map<String, Object> clusterSettings() {
        return clusterSettings;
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

    /** The text that counts; empty text means unset, as in pd-server's files. */
    Optional<String> text(ConfigKey<?> row) {
        // Not getString, which would expand ${...} inside of values.
        Object text = layers.getProperty(row.name());
        return Optional.ofNullable(text).map(t -> t.toString().strip()).filter(t -> !t.isEmpty());
    }

    /** How the source of {@link #text} spells the row. */
    String origin(ConfigKey<?> row) {
        return origins.getOrDefault(row, "default of " + row.name());
    }

    private void addLayer(SourceTexts source) {
        BaseConfiguration layer = new BaseConfiguration();
        source.texts()
                .forEach(
                        (row, text) -> {
                            layer.addProperty(row.name(), text);
                            origins.putIfAbsent(row, source.spelling(row));
                        });
        layers.addConfiguration(layer);
        problems.addAll(source.problems());
    }

    /** Whether one of the ports speaks TLS. */
    private boolean speaksTls() {
        return Stream.of(
                        ConfigSchema.CLIENT_URLS,
                        ConfigSchema.CLIENT_HTTP_URLS,
                        ConfigSchema.PEER_URLS)
                .anyMatch(row -> text(row).orElse("").contains("https://"));
    }

    /** A setting of PD and etcd that makes them stricter, and is not supported yet. */
    private void stricter(String key, String shown, String text) {
        if (!speaksTls() && ForeignKeys.needsTls(key)) {
            warnings.add(shown + " has no effect without TLS: no URL to listen on is https");
        } else {
            unsupported.add(shown + " \"" + text + "\"");
        }
    }

    private void originalFlags(Map<String, String> foreign) {
        Set<String> ignored = new LinkedHashSet<>();
        foreign.forEach(
                (flag, text) -> {
                    if (ForeignKeys.ofEtcdFlag(flag).orElseThrow() == Effect.IGNORED) {
                        ignored.add("--" + flag);
                    } else if (!ForeignKeys.isOff(flag, text)) {
                        stricter(flag, "--" + flag, text);
                    }
                });
        // Not ignored but already so: a user who sets the authorities demands certificates.
        ignored.remove("--peer-client-cert-auth");
        if (ConfigType.isTrue(foreign.get("peer-client-cert-auth"))
                && text(ConfigSchema.CACERT).isEmpty()
                && text(ConfigSchema.PEER_CACERT).isEmpty()) {
            (speaksTls() ? problems : warnings).add(SecurityRules.CERTIFICATES_NEED_AUTHORITIES);
        }
        if (!ignored.isEmpty()) {
            warnings.add("accepted without effect in this version: " + String.join(", ", ignored));
        }
    }

    private void addEnvironment(Map<String, String> environment) {
        Map<String, ConfigKey<?>> known = new LinkedHashMap<>();
        ConfigSchema.rows().forEach(row -> known.put(row.environmentName(), row));
        SourceTexts source = new SourceTexts();
        new TreeMap<>(environment)
                .forEach(
                        (variable, text) -> {
                            ConfigKey<?> row = known.get(variable);
                            if (row != null) {
                                source.add(row, text, variable);
                            } else if (variable.startsWith(ENVIRONMENT_PREFIX)
                                    && !variable.equals(JAVA_OPTIONS)) {
                                // Only a warning: Kubernetes sets such variables for a service
                                // that is called pd-node.
                                warnings.add(
                                        "unknown environment variable "
                                                + variable
                                                + Suggestion.of(variable, known.keySet()));
                            }
                        });
        addLayer(source);
    }

    /**
     * etcd's own variables count after this node's, so that what "etcdctl member add" prints can be
     * exported as it is. Unknown ones are left alone: others use the prefix too.
     *
     * @return text by spelling of a flag of etcd that has no row
     */
    private Map<String, String> addEtcdEnvironment(Map<String, String> environment) {
        Map<String, String> foreign = new LinkedHashMap<>();
        if (environment.keySet().stream().noneMatch(name -> name.startsWith(ETCD_PREFIX))) {
            return foreign;
        }
        SourceTexts source = new SourceTexts();
        for (ConfigKey<?> row : ConfigSchema.rows()) {
            for (String spelling : row.etcdSpellings()) {
                String variable = etcdVariable(spelling);
                if (environment.containsKey(variable)) {
                    source.add(row, environment.get(variable), variable);
                }
            }
        }
        addLayer(source);
        for (String flag : ForeignKeys.etcdFlags()) {
            for (String spelling : List.of(flag, CommandLineReader.EXPERIMENTAL + flag)) {
                // To etcd an empty variable is none.
                Optional.ofNullable(environment.get(etcdVariable(spelling)))
                        .filter(text -> !text.isBlank())
                        .ifPresent(text -> foreign.put(spelling, text));
            }
        }
        return foreign;
    }

    private static String etcdVariable(String spelling) {
        return ETCD_PREFIX + spelling.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /**
     * @param foreign gets flags of etcd that have no row, unless it has them already
     */
    private void addFile(String name, Map<String, String> foreign) {
        Map<String, String> content = new LinkedHashMap<>();
        boolean etcds;
        try {
            Path file = ConfigSchema.CONFIG.parse(name);
            ConfigFile.read(file)
                    .forEach(
                            (key, value) -> {
                                if (ForeignKeys.isClusterSetting(key)) {
                                    clusterSettings.put(key, ConfigFile.plain(value));
                                } else {
                                    content.put(key, ConfigFile.text(value));
                                }
                            });
            etcds = ConfigFile.isYaml(file);
        } catch (ConfigValueException e) {
            problems.add(origin(ConfigSchema.CONFIG) + ": " + e.getMessage());
            return;
        }
        for (String[] keys : ForeignKeys.PD_OUTDATED) {
            if (content.containsKey(keys[1]) && content.remove(keys[0]) != null) {
                warnings.add(keys[0] + " in " + name + " is outdated, " + keys[1] + " counts");
            }
        }
        SourceTexts source = new SourceTexts();
        for (ConfigKey<?> row : ConfigSchema.rows()) {
            for (String key : row.fileKeys()) {
                String text = content.remove(key);
                if (text != null) {
                    source.add(row, text, key + " in " + name);
                }
            }
        }
        if (etcds) {
            addEtcdKeys(content, name, source, foreign);
        }
        addLayer(source);
        originalFileKeys(content, name);
    }

    /** Keys of etcd's file are its flags, but for those of certificates, which have two tables. */
    private static void addEtcdKeys(
            Map<String, String> content,
            String file,
            SourceTexts source,
            Map<String, String> foreign) {
        for (String key : List.copyOf(content.keySet())) {
            String flag =
                    key.replaceFirst("^client-transport-security\\.(?=allowed)", "client-cert-")
                            .replaceFirst("^client-transport-security\\.", "")
                            .replaceFirst("^peer-transport-security\\.(?=allowed)", "peer-cert-")
                            .replaceFirst("^peer-transport-security\\.", "peer-")
                            .replaceFirst("^socket-options\\.", "socket-");
            Optional<ConfigKey<?>> row = ConfigSchema.byFlag(flag);
            if (row.isPresent()) {
                source.add(row.get(), content.remove(key), key + " in " + file);
            } else if (ForeignKeys.ofEtcdFlag(flag).isPresent()) {
                String text = content.remove(key);
                if (!text.isEmpty()) {
                    foreign.putIfAbsent(flag, text);
                }
            }
        }
    }

    private void originalFileKeys(Map<String, String> content, String file) {
        Map<String, List<String>> ignored = new TreeMap<>();
        content.forEach(
                (key, text) -> {
                    Optional<Effect> effect = ForeignKeys.ofFileKey(key);
                    if (effect.isEmpty()) {
                        warnings.add(
                                "unknown key "
                                        + key
                                        + " in "
                                        + file
                                        + Suggestion.of(key, knownFileKeys()));
                    } else if (effect.get() == Effect.IGNORED) {
                        int dot = key.indexOf('.');
                        String table = dot < 0 ? "" : "[" + key.substring(0, dot) + "] ";
                        ignored.computeIfAbsent(table, t -> new ArrayList<>())
                                .add(key.substring(dot + 1));
                    } else if (!ForeignKeys.isOff(key, text)) {
                        stricter(key, key + " in " + file, text);
                    }
                });
        ignored.forEach(
                (table, keys) ->
                        warnings.add(
                                table
                                        + "accepted without effect in this version: "
                                        + String.join(", ", keys)));
    }

    private static Set<String> knownFileKeys() {
        Set<String> known = new LinkedHashSet<>();
        ConfigSchema.rows().forEach(row -> known.addAll(row.fileKeys()));
        ForeignKeys.pdTables()
                .forEach(
                        (table, keys) ->
                                keys.stream()
                                        .filter(key -> !key.equals("*"))
                                        .map(key -> table.isEmpty() ? key : table + "." + key)
                                        .forEach(known::add));
        return known;
    }
}
