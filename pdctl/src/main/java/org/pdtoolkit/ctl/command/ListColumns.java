package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Columns;
import org.pdtoolkit.ctl.render.Format;

/**
 * The columns of each list, from {@code columns.txt} and the output schema. They are known before
 * the command sends a request.
 */
public final class ListColumns {
    private static final String ANY_FIELD = ".*";
    private static final Map<String, List<String>> ENTRIES = entries();

    /** Parses the schema on first use, which PD's own lists do not need. */
    private static final class Schemas {
        static final Object ALL =
                Json.field(Json.parse(Resources.text("output-schema.json")), "$defs");
    }

    private ListColumns() {}

    private static Map<String, List<String>> entries() {
        Map<String, List<String>> entries = new HashMap<>();
        for (String line : Resources.text("columns.txt").replace("\n  ", " ").split("\n", -1)) {
            int equals = line.indexOf(" = ");
            if (!line.startsWith("#") && equals > 0) {
                List<String> words = List.of(line.substring(equals + 3).split(" ", -1));
                for (String path : line.substring(0, equals).split(",", -1)) {
                    entries.put(path.strip(), words);
                }
            }
        }
        return entries;
    }

    /** Returns all columns of a command, such as {@code store check}; empty if it is no list. */
    public static Optional<Columns> of(String path) {
        List<String> entry = ENTRIES.getOrDefault(path, List.of());
        String source = entry.isEmpty() ? "[]" : entry.get(0);
        List<String> names = new ArrayList<>();
        for (String word : entry.subList(Math.min(1, entry.size()), entry.size())) {
            names.addAll(
                    word.startsWith("@")
                            ? of(word.substring(1)).orElseThrow().all()
                            : List.of(word));
        }
        if (names.isEmpty()) {
            Object schema = schemaOf(path);
            if (!source.equals("[]")) {
                schema = Json.field(Json.field(schema, "properties"), source.replace("[]", ""));
            }
            Object items = Json.field(schema, "items");
            addFields("", items == null && !entry.isEmpty() ? schema : items, names);
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(new Columns(source, names, names));
    }

    private static Object schemaOf(String path) {
        // The schema describes the records of this list once, with the command that shows one.
        String[] words = (path.equals("audit") ? "audit show" : path).split(" ", -1);
        CommandNode command = CommandTree.topLevel(words[0]);
        for (int i = 1; i < words.length; i++) {
            command = command.children().get(words[i]);
        }
        return command == null || command.schemaName() == null
                ? null
                : Json.field(Schemas.ALL, command.schemaName());
    }

    private static void addFields(String prefix, Object schema, List<String> names) {
        if (!(Json.field(schema, "properties") instanceof Map<?, ?> fields)) {
            return;
        }
        fields.forEach((name, field) -> {
            if (Json.field(field, "properties") != null) {
                addFields(prefix + name + ".", field, names);
                return;
            }
            String type = Json.compact(Json.field(field, "type"));
            if (!type.equals("\"object\"")) {
                names.add(prefix + name);
            }
            if (type.contains("object")) {
                names.add(prefix + name + ANY_FIELD);
            }
        });
    }

    /** Returns the names that completion offers. */
    static List<String> candidates(String path) {
        return of(path).map(Columns::all).orElse(List.of()).stream()
                .filter(name -> !name.endsWith(ANY_FIELD))
                .toList();
    }

    /**
     * Returns the columns that a command line selects with {@code --columns}.
     *
     * @throws CtlException if a name is wrong, or the flag does not fit the command or the format
     */
    static Columns selected(ParsedCommand line, Settings settings) {
        String path = String.join(" ", line.path());
        Columns columns =
                of(path).orElseThrow(() ->
                        CtlException.usage(
                                "--columns needs a list, which '" + path + "' does not print",
                                "select fields of other results with --jq"));
        if (settings.jq() != null) {
            throw CtlException.usage(
                    "--columns cannot be combined with --jq",
                    "select the fields in the expression, as in '.stores[] | [.store.id]'");
        }
        Format format = settings.format();
        if (format != null && format != Format.TABLE && !format.isDelimited()) {
            throw CtlException.usage(
                    "--columns does not apply to the format " + format.word(),
                    "pass -o table, -o csv or -o tsv; or select fields with --jq");
        }
        List<String> selected = new ArrayList<>();
        for (String list : line.flags().get(GlobalOptions.COLUMNS)) {
            for (String name : list.split(",", -1)) {
                selected.add(resolve(name.strip(), columns.all(), path));
            }
        }
        return new Columns(columns.source(), columns.all(), selected);
    }

    private static String resolve(String typed, List<String> all, String path) {
        for (String name : all) {
            if (!name.endsWith(ANY_FIELD) && name.equalsIgnoreCase(typed)) {
                return name;
            }
            if (name.endsWith(ANY_FIELD)
                    && typed.startsWith(name.substring(0, name.length() - 1))
                    && !typed.endsWith(".")
                    && !typed.equals(name)) {
                return typed;
            }
        }
        String meant =
                all.stream()
                        .filter(name -> name.endsWith("." + typed))
                        .findFirst()
                        .orElseGet(() -> ClosestMatch.to(typed, candidates(path)));
        String expected = String.join(", ", all).replace(ANY_FIELD, ".NAME");
        throw CtlException.usage(
                "'" + path + "' has no column '" + typed + "'; expected " + expected,
                meant.isEmpty()
                        ? "separate the names with commas"
                        : "did you mean '" + meant + "'?");
    }
}
