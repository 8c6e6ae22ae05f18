package org.pdtoolkit.cluster.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.cluster.record.StoreVersion;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.units.LastResult;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Handles {@code POST /config}, which sets individual settings by name. A name may include its
 * section, as in {@code schedule.leader-schedule-limit}. A name without a section refers to the
 * first setting with that name in the whole configuration.
 *
 * <p>Source: {@code updateConfig} in PD's {@code server/api/config.go}. Unlike in PD, a request
 * with an invalid value changes nothing.
 */
public final class ConfigItems {
    private static final Set<String> LOG_LEVELS = Set.of("debug", "info", "warn", "error", "fatal");
    private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:(.*)");
    private static final Set<String> DASHBOARDS = Set.of("auto", "none");

    private final ReplicatedConfig config;
    private final ControllerSettings controller;
    private final LastResult<ConfigDocument, Map<String, Object>> names;
    private final Supplier<List<String>> clientUrls;
    private final Consumer<String> logLevel;

    /**
     * Creates the handler.
     *
     * @param names the configuration in which bare names are looked up
     * @param clientUrls supplies the client URLs of all members
     * @param logLevel sets the log level of this member
     */
    public ConfigItems(
            ReplicatedConfig config,
            ControllerSettings controller,
            WholeConfig names,
            Supplier<List<String>> clientUrls,
            Consumer<String> logLevel) {
        this.config = config;
        this.controller = controller;
        this.names = new LastResult<>(names::whole);
        this.clientUrls = clientUrls;
        this.logLevel = logLevel;
    }

    /**
     * Applies the JSON object of a request.
     *
     * @throws ApiException if a setting is unknown or cannot be changed
     */
    public CompletableFuture<Void> set(Map<String, Object> values) {
        Map<List<String>, Object> replicated = new LinkedHashMap<>();
        List<String> levels = new ArrayList<>();
        Map<String, Object> ofController = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            List<String> path = path(name);
            if (path.get(0).equals("log")) {
                levels.add(level(path, value));
            } else if (path.get(0).equals(ControllerSettings.SECTION)) {
                ofController.put(ControllerSettings.topLevel(path), value);
            } else {
                replicated.put(path, value);
            }
        });
        // Validate the resource controller settings up front. They are stored by a separate, later
        // write, and rejecting them at that point would leave the request half applied.
        try {
            ControllerSettings.check(ofController);
        } catch (ApiException | InvalidSettingException e) {
            throw new ApiException(ConfigErrors.CONTROLLER_FAILED, e.getMessage());
        }
        return config.change(document -> edited(document, replicated))
                .thenCompose(done ->
                        ofController.isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : setController(ofController))
                .thenRun(() -> levels.forEach(logLevel));
    }

    /** Returns the stored settings of the resource group controller. */
    public CompletableFuture<Map<String, Object>> controller() {
        return controller.read();
    }

    private CompletableFuture<Void> setController(Map<String, Object> values) {
        return controller
                .set(values)
                .exceptionally(failure -> {
                    throw new ApiException(
                            ConfigErrors.CONTROLLER_FAILED,
                            KvException.unwrapped(failure).getMessage());
                });
    }

    /** Returns the segments of a setting's full name; empty for an unknown bare name. */
    public List<String> resolve(String name) {
        return name.contains(".")
                ? Arrays.asList(name.split("\\.", -1))
                : find(name, names.of(ConfigDocument.EMPTY));
    }

    private List<String> path(String name) {
        List<String> path = resolve(name);
        if (path.isEmpty()) {
            throw new ApiException(ConfigErrors.ITEM_UNKNOWN, name);
        }
        String section = path.get(0);
        boolean known =
                ConfigTable.hasSection(section)
                        || section.equals("log")
                        || section.equals("cluster-version");
        if (!known) {
            throw new ApiException(ConfigErrors.PREFIX_UNKNOWN, section);
        }
        if (path.size() == 1 && section.equals("replication-mode")) {
            throw new ApiException(ConfigErrors.PREFIX_ALONE, section);
        }
        String full = String.join(".", path);
        if (section.equals("schedule") && config.isTemporary(full)) {
            throw new ApiException(ConfigErrors.TEMPORARY_LIVES, full);
        }
        return path;
    }

    private static List<String> find(String name, Map<?, ?> tree) {
        for (Map.Entry<?, ?> entry : tree.entrySet()) {
            String key = (String) entry.getKey();
            if (key.equals(name)) {
                return List.of(key);
            }
            List<String> inner = List.of();
            if (ConfigTable.hasSection(key)) {
                inner = find(name, ConfigTable.section(key));
            } else if (entry.getValue() instanceof Map<?, ?> fields) {
                inner = find(name, fields);
            }
            if (!inner.isEmpty()) {
                return below(key, inner);
            }
        }
        return List.of();
    }

    /**
     * Returns the path of a setting within a group, or an empty list if the group has no such name.
     */
    static List<String> find(String name, ConfigTable.Group group) {
        for (Map.Entry<String, ConfigTable.Entry> entry : group.entries().entrySet()) {
            if (entry.getKey().equals(name)) {
                return List.of(name);
            }
            if (entry.getValue() instanceof ConfigTable.Group part) {
                List<String> inner = find(name, part);
                if (!inner.isEmpty()) {
                    return below(entry.getKey(), inner);
                }
            }
        }
        return List.of();
    }

    static List<String> below(String section, List<String> path) {
        List<String> full = new ArrayList<>(List.of(section));
        full.addAll(path);
        return full;
    }

    private static String level(List<String> path, Object value) {
        if (!path.equals(List.of("log", "level"))) {
            throw new ApiException(ConfigErrors.ONLY_LOG_LEVEL);
        }
        if (!(value instanceof String level)) {
            throw new ApiException(ConfigErrors.ILLEGAL, shown(value));
        }
        return checked(level);
    }

    /** Returns the value for a message, with null printed as in Go. */
    private static Object shown(Object value) {
        return value == null ? "<nil>" : value;
    }

    private static String checked(String level) {
        String word = level.toLowerCase(Locale.ROOT);
        if (word.equals("warning")) {
            return "warn";
        }
        if (!LOG_LEVELS.contains(word)) {
            throw new ApiException(ConfigErrors.LOG_LEVEL, level);
        }
        return word;
    }

    /**
     * Sets the log level of this member.
     *
     * @throws ApiException if the level is unknown
     */
    public void setLogLevel(String level) {
        logLevel.accept(checked(level));
    }

    private ConfigDocument edited(ConfigDocument from, Map<List<String>, Object> values) {
        ConfigDocument document = from;
        for (Map.Entry<List<String>, Object> one : values.entrySet()) {
            List<String> path = one.getKey();
            Object value = one.getValue();
            if (path.get(0).equals("cluster-version")) {
                if (!(value instanceof String version)) {
                    throw new ApiException(ConfigErrors.ILLEGAL, shown(value));
                }
                document = document.withClusterVersion(version(version));
                continue;
            }
            // Only replication-mode has nested settings. For other sections, use only the first and
            // last path segments, as PD does.
            document =
                    ConfigEdit.set(
                            document,
                            path.get(0).equals("replication-mode")
                                    ? path
                                    : List.of(path.get(0), path.getLast()),
                            value);
        }
        return withDashboard(from, document);
    }

    private ConfigDocument withDashboard(ConfigDocument before, ConfigDocument after) {
        String address = after.get(ServerRows.DASHBOARD_ADDRESS);
        if (DASHBOARDS.contains(address)
                || address.equals(before.get(ServerRows.DASHBOARD_ADDRESS))) {
            return after;
        }
        checkDashboard(address);
        if (!clientUrls.get().contains(address)) {
            throw new ApiException(ConfigErrors.DASHBOARD, address);
        }
        return after;
    }

    /**
     * Checks that a dashboard address is {@code auto}, {@code none}, or a URL with a scheme and a
     * host. The error messages match PD's.
     */
    public static void checkDashboard(String text) {
        if (DASHBOARDS.contains(text)) {
            return;
        }
        if (text.isEmpty()) {
            throw new ApiException(ConfigErrors.URL_FORM, text, "empty url");
        }
        Matcher scheme = SCHEME.matcher(text);
        if (!text.startsWith("/") && !scheme.matches()) {
            throw new ApiException(ConfigErrors.URL_FORM, text, "invalid URI for request");
        }
        if (text.startsWith("/") || !scheme.group(1).matches("//[^/].*")) {
            throw new ApiException(ConfigErrors.URL_SCHEME, text);
        }
    }

    /** Sets the cluster version. Any valid version is accepted, including a lower one. */
    public CompletableFuture<Void> setClusterVersion(String text) {
        return config.change(document -> document.withClusterVersion(version(text)));
    }

    private static StoreVersion version(String text) {
        try {
            return StoreVersion.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ConfigErrors.VERSION, e.getMessage());
        }
    }
}
