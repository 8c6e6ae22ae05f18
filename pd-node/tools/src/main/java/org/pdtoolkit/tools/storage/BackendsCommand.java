package org.pdtoolkit.tools.storage;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.member.disk.BackendCatalog;
import org.pdtoolkit.member.disk.BackendCatalog.Entry;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code storage backends}, which lists the backends and the jars that failed. */
@Command(
        name = "backends",
        description = {
            "Lists the storage backends with their jars and default options, and says why a jar"
                    + " was not loaded.",
            "Opens each backend in a temporary directory, which reveals a missing dependency."
                    + " Exits with 1 if a jar was not loaded."
        },
        footer = "Example: pd-node storage backends --format json")
final class BackendsCommand extends OfflineCommand {
    @Option(
            names = "--plugin-dir",
            paramLabel = "DIR",
            description = "Check this directory instead of the node's plugin directory.")
    private Path pluginDirectory;

    @Mixin private FormatOption format;

    @Override
    public Integer call() throws IOException {
        if (pluginDirectory != null && !Files.isDirectory(pluginDirectory)) {
            throw usageError("invalid --plugin-dir '" + pluginDirectory + "': not a directory");
        }
        Optional<Path> directory =
                Optional.ofNullable(pluginDirectory).or(BackendCatalog::pluginDirectory);
        List<Entry> entries = new ArrayList<>();
        for (Entry entry : BackendCatalog.scan(directory)) {
            entries.add(tryOpen(entry, Map.of()));
        }
        if (format.json()) {
            streams().out().println(json(directory, entries));
        } else {
            printTable(directory, entries);
        }
        boolean failed = entries.stream().anyMatch(entry -> entry.problem().isPresent());
        return (failed ? ExitCode.FAILED : ExitCode.OK).number();
    }

    /** Returns the entry, with a problem if its backend cannot open an empty directory. */
    static Entry tryOpen(Entry entry, Map<String, String> options) throws IOException {
        if (entry.provider().isEmpty()) {
            return entry;
        }
        try {
            StorageProvider provider = entry.provider().get();
            StorageChoice.tryIn(Path.of(System.getProperty("java.io.tmpdir")), provider, options);
            return entry;
        } catch (StorageException e) {
            return entry.reject("it cannot open an empty directory: " + e.getMessage());
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return entry.reject(BackendCatalog.explain(e));
        }
    }

    private static List<String> defaults(StorageProvider provider) {
        return provider.options().stream()
                .map(option -> option.name() + "=" + option.defaultValue())
                .toList();
    }

    private static String status(Entry entry) {
        if (entry.problem().isPresent()) {
            return "not loaded";
        }
        return entry.provider().isPresent() ? "loaded" : "library";
    }

    private void printTable(Optional<Path> directory, List<Entry> entries) {
        PrintStream out = streams().out();
        int width = entries.stream().mapToInt(entry -> entry.name().length()).reduce(4, Math::max);
        String row = "%-" + width + "s  %-10s  %s%n";
        out.printf(row, "NAME", "STATUS", "JAR");
        for (Entry entry : entries) {
            out.printf(
                    row,
                    entry.name().isEmpty() ? "-" : entry.name(),
                    status(entry),
                    entry.source());
            entry.problem().ifPresent(problem -> out.printf(row, "", "", problem));
            entry.provider()
                    .map(BackendsCommand::defaults)
                    .filter(options -> !options.isEmpty())
                    .ifPresent(options ->
                            out.printf(row, "", "", "options: " + String.join(",", options)));
        }
        directory.ifPresent(path ->
                out.println(
                        "plugin directory: "
                                + path
                                + (Files.notExists(path) ? " (does not exist)" : "")));
    }

    private static String json(Optional<Path> directory, List<Entry> entries) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.useDefaultPrettyPrinter();
            json.writeStartObject();
            json.writeStringField("plugin_dir", directory.map(Path::toString).orElse(null));
            json.writeArrayFieldStart("backends");
            for (Entry entry : entries) {
                json.writeStartObject();
                json.writeStringField("name", entry.name().isEmpty() ? null : entry.name());
                json.writeStringField("status", status(entry));
                json.writeStringField("jar", entry.source().toString());
                json.writeStringField("problem", entry.problem().orElse(null));
                json.writeArrayFieldStart("options");
                for (StorageOption option :
                        entry.provider().map(StorageProvider::options).orElse(List.of())) {
                    json.writeStartObject();
                    json.writeStringField("name", option.name());
                    json.writeStringField("default", option.defaultValue());
                    json.writeStringField("description", option.description());
                    json.writeEndObject();
                }
                json.writeEndArray();
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        return text.toString();
    }
}
