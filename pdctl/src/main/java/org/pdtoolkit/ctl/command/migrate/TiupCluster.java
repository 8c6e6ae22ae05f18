package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * TiUP's files about one cluster. The pin is {@code component_versions.pd} in {@code meta.yaml}.
 * TiUP has no command that removes a pin, and sets one only while it restarts every component, so
 * this class edits the file. It changes single lines, to keep the layout and comments, and writes
 * them only if the YAML parser finds exactly the intended change.
 */
final class TiupCluster {
    private static final String VERSIONS = "component_versions";
    private static final Pattern PD = Pattern.compile(" +pd: *[\"']?([^\\s\"']*)[\"']? *");
    private static final Pattern SOURCE = Pattern.compile(" +source: *[\"']?([^\\s\"']*)[\"']? *");

    /** PD's releases in TiUP begin with v3. */
    private static final Pattern TOOLKIT_VERSION = Pattern.compile("v[012]\\..*");

    private static final String TOOLKIT_SOURCE = "pd-toolkit";

    /** Ends the walk through an alias that contains itself. */
    private static final int DEPTH_MAX = 64;

    private final String name;
    private final Path directory;
    private final Path meta;

    TiupCluster(String name, Path directory) {
        this.name = name;
        this.directory = directory;
        this.meta = directory.resolve("meta.yaml");
    }

    /** Returns the pinned version if it is one of pd-toolkit. */
    Optional<String> toolkitPin() {
        return valuesOf(VERSIONS, "pd").filter(TOOLKIT_VERSION.asMatchPredicate()).findFirst();
    }

    /** Returns the component that members take in place of {@code pd}, unless it is the toolkit. */
    Optional<String> otherSource() {
        return Stream.concat(valuesOf("pd_servers", "source"), valuesOf("component_sources", "pd"))
                .filter(source -> !Set.of("", "pd", TOOLKIT_SOURCE).contains(source))
                .findFirst();
    }

    /** Returns whether a member advertises this HOST:PORT in place of its own. */
    boolean advertises(String address) {
        return Files.exists(meta)
                && valuesOf("pd_servers", "advertise_client_addr")
                        .anyMatch(url -> url.matches("(.*/)?" + Pattern.quote(address) + "/?"));
    }

    /** Returns whether the last {@code patch --overwrite} since an upgrade had this package. */
    boolean isPatchedWith(TiupPackage archive) {
        Path patch = directory.resolve("patch/pd.tar.gz");
        try {
            return Files.exists(patch) && TiupPackage.sha256(patch).equals(archive.sha256());
        } catch (IOException e) {
            throw failed("read " + patch, e);
        }
    }

    /** Returns whether the configuration that TiUP last sent to each member sets a key. */
    boolean hasDeployedSetting(String key, List<String> members) {
        for (String member : members) {
            int colon = member.lastIndexOf(':');
            Path file =
                    directory.resolve(
                            "config-cache/pd-"
                                    + member.substring(0, Math.max(0, colon))
                                    + "-"
                                    + member.substring(colon + 1)
                                    + ".toml");
            try {
                if (Files.readAllLines(file).stream()
                        .takeWhile(line -> !line.strip().startsWith("["))
                        .noneMatch(line -> line.strip().startsWith(key + " ="))) {
                    return false;
                }
            } catch (IOException e) {
                return false;
            }
        }
        return !members.isEmpty();
    }

    /** Makes upgrades and new members take this version of {@code pd}. */
    void pin(String version) {
        List<String> lines = withoutToolkit();
        int topology = lines.indexOf("topology:");
        String indent = " ".repeat(indent(lines.get(topology + 1)));
        if (!lines.contains(indent + VERSIONS + ":")) {
            lines.add(topology + 1, indent + VERSIONS + ":");
        }
        List<String> versions = section(lines, VERSIONS);
        versions.removeIf(PD.asMatchPredicate());
        String inner = versions.isEmpty() ? indent + indent : " ".repeat(indent(versions.get(0)));
        versions.add(inner + "pd: " + version);
        write(lines, Optional.of(version));
    }

    /** Makes upgrades and new members take pd-server again. A pin of pd-server stays. */
    void unpin() {
        write(withoutToolkit(), Optional.empty());
    }

    private List<String> withoutToolkit() {
        List<String> lines = read();
        remove(section(lines, VERSIONS), PD, TOOLKIT_VERSION.asMatchPredicate());
        remove(section(lines, "component_sources"), PD, TOOLKIT_SOURCE::equals);
        remove(section(lines, "pd_servers"), SOURCE, TOOLKIT_SOURCE::equals);
        return lines;
    }

    private static void remove(List<String> section, Pattern key, Predicate<String> value) {
        section.removeIf(line -> values(List.of(line), key).anyMatch(value));
    }

    private static Stream<String> values(List<String> section, Pattern key) {
        return section.stream()
                .map(key::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1));
    }

    /** Returns a view of the lines below a key of the topology. */
    private List<String> section(List<String> lines, String key) {
        int indent = indent(lines.get(lines.indexOf("topology:") + 1));
        String header = " ".repeat(indent) + key + ":";
        if (lines.stream().anyMatch(line -> line.startsWith(header + " "))) {
            throw unknownLayout();
        }
        int start = lines.indexOf(header) + 1;
        int end = start;
        // Older releases of TiUP do not indent the items of a list.
        while (start > 0
                && end < lines.size()
                && (indent(lines.get(end)) > indent || lines.get(end).startsWith("- ", indent))) {
            end++;
        }
        return lines.subList(start, end);
    }

    private static int indent(String line) {
        return line.isBlank() ? Integer.MAX_VALUE : line.length() - line.stripLeading().length();
    }

    private List<String> read() {
        if (!Files.exists(meta)) {
            throw CtlException.notFound(
                    "TiUP's cluster " + name + " was not found: " + meta + " does not exist",
                    "see 'tiup cluster list', and check TIUP_HOME");
        }
        try {
            List<String> lines = new ArrayList<>(Files.readAllLines(meta));
            int topology = lines.indexOf("topology:");
            if (topology < 0
                    || topology + 1 == lines.size()
                    || !lines.get(topology + 1).matches(" +\\w.*")) {
                throw unknownLayout();
            }
            return lines;
        } catch (IOException e) {
            throw failed("read " + meta, e);
        }
    }

    /** Returns the values of a key in a section of the topology, or in each item of the section. */
    private Stream<String> valuesOf(String section, String key) {
        return parse(read()).entrySet().stream()
                .filter(entry -> isKey(entry.getKey(), section, key))
                .map(entry -> entry.getValue().toString());
    }

    private static boolean isKey(List<Object> path, String section, String key) {
        return path.stream()
                .filter(step -> !(step instanceof Integer))
                .toList()
                .equals(List.of("topology", section, key));
    }

    /** Returns the scalars of a file, each by its path of keys and list indexes. */
    private Map<List<Object>, Object> parse(List<String> lines) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setCodePointLimit(Integer.MAX_VALUE);
        Map<List<Object>, Object> scalars = new LinkedHashMap<>();
        try {
            collect(new Yaml(options).load(String.join("\n", lines)), List.of(), scalars);
        } catch (YAMLException e) {
            throw unknownLayout();
        }
        return scalars;
    }

    private void collect(Object node, List<Object> path, Map<List<Object>, Object> scalars) {
        if (path.size() > DEPTH_MAX) {
            throw unknownLayout();
        }
        if (node instanceof Map<?, ?> fields) {
            fields.forEach((key, value) -> collect(value, append(path, key), scalars));
        } else if (node instanceof List<?> items) {
            for (int i = 0; i < items.size(); i++) {
                collect(items.get(i), append(path, i), scalars);
            }
        } else if (node != null) {
            scalars.put(path, node);
        }
    }

    private static List<Object> append(List<Object> path, Object step) {
        return Stream.concat(path.stream(), Stream.of(step)).toList();
    }

    private static boolean installsToolkit(List<Object> path, Object value) {
        return isKey(path, VERSIONS, "pd")
                ? TOOLKIT_VERSION.matcher(value.toString()).matches()
                : value.equals(TOOLKIT_SOURCE)
                        && (isKey(path, "component_sources", "pd")
                                || isKey(path, "pd_servers", "source"));
    }

    private void write(List<String> lines, Optional<String> pin) {
        Map<List<Object>, Object> intended = parse(read());
        intended.entrySet().removeIf(entry -> installsToolkit(entry.getKey(), entry.getValue()));
        pin.ifPresent(version -> intended.put(List.of("topology", VERSIONS, "pd"), version));
        if (!intended.equals(parse(lines))) {
            throw unknownLayout();
        }
        if (lines.equals(read())) {
            return;
        }
        try (AtomicFile file = new AtomicFile(meta.toRealPath())) {
            PosixFileAttributes before = Files.readAttributes(meta, PosixFileAttributes.class);
            file.open();
            file.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
            PosixFileAttributeView after =
                    Files.getFileAttributeView(file.sync(), PosixFileAttributeView.class);
            after.setOwner(before.owner());
            after.setPermissions(before.permissions());
            file.commit();
        } catch (IOException e) {
            throw failed("write " + meta, e);
        }
    }

    private CtlException unknownLayout() {
        return CtlException.refused(
                meta + " does not have the layout that TiUP writes",
                "write " + VERSIONS + ", component_sources and pd_servers with one key per line");
    }

    private static CtlException failed(String action, IOException e) {
        return CtlException.failed(
                "cannot " + action + ": " + e, "run this command as the user that runs TiUP", e);
    }
}
