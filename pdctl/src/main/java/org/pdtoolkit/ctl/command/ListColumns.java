package org.pdtoolkit.ctl.command;

import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.render.Columns;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.TableColumns;

/**
 * The columns of each list, from {@code columns.txt} and the records that commands print. They are
 * known before the command sends a request.
 */
public final class ListColumns {
    private static final String ANY_FIELD = ".*";

    /**
     * Reads the file on first use, because that takes longer than the request of a short command.
     */
    private static final class Entries {
        static final Map<String, List<String>> ALL = entries();
    }

    private ListColumns() {}

    private static Map<String, List<String>> entries() {
        Map<String, List<String>> entries = new HashMap<>();
        for (String line : Resources.text("columns.txt").replace("\n  ", " ").split("\n", -1)) {
            String[] sides = line.split(" (?=[=+!] )", 2);
            if (!line.startsWith("#") && sides.length == 2) {
                List<String> words = List.of(sides[1].substring(2).split(" ", -1));
                for (String path : sides[0].split(",", -1)) {
                    entries.put(path.strip() + sides[1].charAt(0), words);
                }
            }
        }
        return entries;
    }

    /**
     * Returns the columns of a command, such as {@code store check}, with the default ones
     * selected; empty if it is no list.
     */
    public static Optional<Columns> of(String path) {
        List<String> entry = Entries.ALL.getOrDefault(path + "=", List.of());
        String source = entry.isEmpty() ? "[]" : entry.get(0);
        List<String> names = new ArrayList<>();
        for (String word : entry.subList(Math.min(1, entry.size()), entry.size())) {
            names.addAll(
                    word.startsWith("@")
                            ? of(word.substring(1)).orElseThrow().all()
                            : List.of(word));
        }
        if (names.isEmpty()) {
            Class<?> type = schemaOf(path);
            if (type != null && (type.isArray() || !entry.isEmpty())) {
                addFields("", rowOf(type, source), names);
            }
        }
        if (names.isEmpty()) {
            return Optional.empty();
        }
        List<String> table = Entries.ALL.getOrDefault(path + "+", List.of("#"));
        TableColumns fromTable =
                new TableColumns(
                        table.getFirst(), table.stream().filter(n -> !n.matches("[#-]")).toList());
        List<String> defaults = names.stream().filter(name -> !name.endsWith(ANY_FIELD)).toList();
        return Optional.of(new Columns(source, names, fromTable, defaults));
    }

    private static Class<?> schemaOf(String path) {
        String[] words = path.split(" ", -1);
        CommandNode command = CommandTree.topLevel(words[0]);
        for (int i = 1; i < words.length; i++) {
            command = command.children().get(words[i]);
        }
        return command == null ? null : command.schema();
    }

    private static Class<?> rowOf(Class<?> type, String source) {
        if (source.equals("[]")) {
            return type.isArray() ? type.componentType() : type;
        }
        RecordField list =
                RecordField.written(type).stream()
                        .filter(field -> source.equals(field.name() + "[]"))
                        .findFirst()
                        .orElseThrow();
        return (Class<?>) ((ParameterizedType) list.type()).getActualTypeArguments()[0];
    }

    private static void addFields(String prefix, Class<?> record, List<String> names) {
        for (RecordField field : RecordField.written(record)) {
            Class<?> type = field.accessor().getReturnType();
            if (type.isRecord() && type != JsonNumber.class) {
                addFields(prefix + field.name() + ".", type, names);
                continue;
            }
            names.add(prefix + field.name());
            if (type == Map.class || type == Object.class) {
                names.add(prefix + field.name() + ANY_FIELD);
            }
        }
    }

    private static List<String> names(Columns columns) {
        return Stream.concat(columns.all().stream(), columns.fromTable().names().stream())
                .distinct()
                .toList();
    }

    /** Returns the names that completion offers. */
    static List<String> candidates(String path) {
        return of(path).map(ListColumns::names).orElse(List.of()).stream()
                .filter(name -> !name.endsWith(ANY_FIELD))
                .toList();
    }

    /**
     * Returns the columns that a command line prints: those of {@code --columns}, or the default
     * ones in CSV and TSV. Returns {@code null} if it prints something else.
     *
     * @throws CtlException if a name is wrong, or the flag does not fit the command or the format
     */
    static Columns printedBy(ParsedCommand line, Settings settings) {
        boolean chosen = line.has(GlobalOptions.COLUMNS);
        Format format = settings.format();
        boolean delimited = format != null && format.isDelimited() && settings.jq() == null;
        if (!(chosen || delimited) || line.has(GlobalOptions.HELP) || line.path().isEmpty()) {
            return null;
        }
        String path = String.join(" ", line.path());
        boolean other =
                Entries.ALL.getOrDefault(path + "!", List.of()).stream().anyMatch(line::has);
        Columns columns = other ? null : of(path).orElse(null);
        if (!chosen) {
            return columns;
        }
        if (columns == null) {
            throw CtlException.usage(
                    "--columns needs a list, which '" + path + "' does not print",
                    "select fields of other results with --jq");
        }
        if (settings.jq() != null) {
            throw CtlException.usage(
                    "--columns cannot be combined with --jq",
                    "select the fields in the expression, as in '.stores[] | [.store.id]'");
        }
        if (format != null && format != Format.TABLE && !format.isDelimited()) {
            throw CtlException.usage(
                    "--columns does not apply to the format " + format.word(),
                    "pass -o table, -o csv or -o tsv; or select fields with --jq");
        }
        List<String> selected = new ArrayList<>();
        for (String list : line.flags().get(GlobalOptions.COLUMNS)) {
            for (String name : list.split(",", -1)) {
                selected.add(resolve(name.strip(), names(columns), path));
            }
        }
        Columns result = columns.select(selected);
        List<String> own = columns.fromTable().names();
        if (result.needsTable() && columns.fromTable().hasOwnRows() && !own.containsAll(selected)) {
            throw CtlException.usage(
                    "the table of '%s' has other rows than its JSON, so their columns do not mix"
                            .formatted(path),
                    "select only from " + String.join(", ", own) + ", or only other columns");
        }
        return result;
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
