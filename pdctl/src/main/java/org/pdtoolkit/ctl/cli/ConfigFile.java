package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.tidb.Tidb;

/**
 * The merged configuration files. The user's {@code config.toml} takes precedence over the
 * system-wide file.
 */
public final class ConfigFile {
    /** The values of the {@code confirm} key. */
    public static final List<String> CONFIRM_WORDS = List.of("always", "terminal");

    /** The key by which {@link ContextMatcher} recognises the cluster of a context. */
    public static final String CLUSTER_ID = "cluster-id";

    private static final Path SYSTEM_FILE = Path.of("/etc/pdctl/config.toml");
    private static final String CONTEXTS = "contexts.";
    private static final String ALIASES = "aliases.";
    private static final Set<String> CONTEXT_KEYS =
            Set.of(
                    "pd",
                    "cacert",
                    "cert",
                    "key",
                    "timeout",
                    "output",
                    "production",
                    "confirm",
                    CLUSTER_ID,
                    "user",
                    "password-file",
                    "tidb");

    private final Console console;
    private final Map<String, String> texts;

    private ConfigFile(Console console, Map<String, String> texts) {
        this.console = console;
        this.texts = texts;
    }

    public static ConfigFile read(Console console) {
        List<Path> files = new ArrayList<>();
        for (Path file : new Path[] {userFile(console), SYSTEM_FILE}) {
            if (file != null && Files.exists(file)) {
                files.add(file);
            }
        }
        ConfigFile config =
                new ConfigFile(console, files.isEmpty() ? Map.of() : ConfigLayers.read(files));
        config.check(files);
        return config;
    }

    /**
     * Returns the path of the user's configuration file, or {@code null} if there is no home
     * directory.
     */
    public static Path userFile(Console console) {
        return xdgPath(console, "XDG_CONFIG_HOME", ".config", "config.toml");
    }

    private static Path xdgPath(Console console, String variable, String usual, String name) {
        String base = console.env(variable);
        if (!base.isEmpty()) {
            return Path.of(base, "pdctl", name);
        }
        String home = console.env("HOME");
        return home.isEmpty() ? null : Path.of(home, usual, "pdctl", name);
    }

    private void check(List<Path> files) {
        for (String key : texts.keySet()) {
            boolean top = CONTEXT_KEYS.contains(key) || key.equals("context");
            boolean inContext =
                    key.startsWith(CONTEXTS)
                            && key.lastIndexOf('.') >= CONTEXTS.length()
                            && CONTEXT_KEYS.contains(key.substring(key.lastIndexOf('.') + 1));
            if (!top && !inContext && !key.startsWith(ALIASES)) {
                throw CtlException.usage(
                        "unknown key '" + key + "' in " + files.get(0),
                        "the FILES section of 'man pdctl' lists the valid keys");
            }
            String value = texts.get(key);
            boolean confirm = key.equals("confirm") || inContext && key.endsWith(".confirm");
            if (confirm && !CONFIRM_WORDS.contains(value)) {
                throw CtlException.usage(
                        "invalid " + key + " '" + value + "' in " + files.get(0),
                        "use always or terminal");
            }
            if (key.equals("tidb") || inContext && key.endsWith(".tidb")) {
                Tidb.checked(value);
            }
        }
    }

    /**
     * Returns the value of a setting for the given context (a named cluster). Falls back to the
     * top-level setting of that name, and then to an empty string.
     */
    public String text(String context, String key) {
        String own = texts.get(CONTEXTS + context + "." + key);
        return own == null ? texts.getOrDefault(key, "") : own;
    }

    /** Like {@link #text}, but for a file name: expands a leading {@code ~/}. */
    String file(String context, String key) {
        String name = text(context, key);
        return name.startsWith("~/") ? console.env("HOME") + name.substring(1) : name;
    }

    /**
     * Returns the {@link Context} with the given name. The shell prompt shows its name and whether
     * it is a production cluster.
     */
    Context context(String name) {
        return new Context(
                name,
                text(name, "production").equals("true"),
                text(name, "confirm").equals("always"),
                text(name, "tidb"));
    }

    /**
     * Returns the context that lists all of the given addresses, or an empty string for none. An
     * address from a flag or variable thus never gets the password of another cluster.
     *
     * @param preferred the context to return if several match
     */
    String contextAt(List<Endpoint> endpoints, String preferred) {
        String found = "";
        for (String name : contexts()) {
            if (authorities(text(name, "pd")).containsAll(authorities(endpoints))
                    && (found.isEmpty() || name.equals(preferred))) {
                found = name;
            }
        }
        return found;
    }

    private static List<String> authorities(String addresses) {
        try {
            return authorities(Endpoint.parseList(addresses));
        } catch (CtlException e) {
            // The mistake is reported when that context is used.
            return List.of();
        }
    }

    private static List<String> authorities(List<Endpoint> endpoints) {
        List<String> authorities = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            authorities.add(endpoint.authority());
        }
        return authorities;
    }

    String environmentPassword() {
        return EnvironmentOverrides.value(console, "password-file", "");
    }

    /** Returns the context names in sorted order. */
    public List<String> contexts() {
        List<String> names = new ArrayList<>();
        for (String key : texts.keySet()) {
            if (key.startsWith(CONTEXTS)) {
                String name = key.substring(CONTEXTS.length(), key.lastIndexOf('.'));
                if (!names.contains(name)) {
                    names.add(name);
                }
            }
        }
        return names;
    }

    /** Returns the aliases, mapping each name to its expansion. */
    public Map<String, String> aliases() {
        Map<String, String> aliases = new TreeMap<>();
        texts.forEach((key, text) -> {
            if (key.startsWith(ALIASES)) {
                aliases.put(key.substring(ALIASES.length()), text);
            }
        });
        return aliases;
    }

    /**
     * Returns the context to use when {@code --context} is not given, or an empty string for none.
     */
    public String current() {
        String told = console.env("PDCTL_CONTEXT");
        return told.isEmpty() ? saved() : told;
    }

    /** Returns the default context that the files name, or an empty string for none. */
    String saved() {
        Path chosen = currentContextFile();
        try {
            if (chosen != null && Files.exists(chosen)) {
                String name = Files.readString(chosen).strip();
                // Ignore the saved context if it has since been removed from the configuration
                // file.
                return contexts().contains(name) ? name : "";
            }
        } catch (IOException e) {
            // The saved context is unreadable, so use the "context" setting of the configuration
            // file.
        }
        return texts.getOrDefault("context", "");
    }

    /** Saves the given context as the default for later runs. */
    public void saveCurrent(String name) {
        Path chosen = currentContextFile();
        try {
            if (chosen == null) {
                throw new IOException("HOME is not set");
            }
            Files.createDirectories(chosen.getParent());
            Files.writeString(chosen, name + "\n");
        } catch (IOException e) {
            throw CtlException.usage(
                    "cannot save the current context: " + e.getMessage(),
                    "pass --context, or set PDCTL_CONTEXT");
        }
    }

    private Path currentContextFile() {
        return xdgPath(console, "XDG_STATE_HOME", ".local/state", "context");
    }

    /**
     * Checks that the context exists.
     *
     * @throws CtlException if it does not
     */
    public void require(String context) {
        List<String> known = contexts();
        if (!known.contains(context)) {
            String nearest = ClosestMatch.to(context, known);
            throw CtlException.usage(
                    "unknown context '" + context + "'",
                    !nearest.isEmpty()
                            ? "did you mean '" + nearest + "'?"
                            : known.isEmpty()
                                    ? "create it with: pdctl -u URL context add " + context
                                    : "available contexts: " + String.join(", ", known));
        }
    }
}
