package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.pdtoolkit.tests.support.ManPage.bold;
import static org.pdtoolkit.tests.support.ManPage.escape;
import static org.pdtoolkit.tests.support.ManPage.italic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.ValueForm;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.config.ConfigKey.Group;
import org.pdtoolkit.config.UnimplementedOptions.Effect;
import org.pdtoolkit.tests.support.ManPage;

/** Checks the example file, and the parts of pd-node(8) and pd-node.conf(5) from the schema. */
class ManPagesTest {
    private static final int SOURCE_WIDTH = 78;
    private static final Path ROOT = Path.of("..", "..");

    @TempDir private Path folder;

    @Test
    void thePageOfTheCommandIsCurrent() throws IOException {
        ManPage options = new ManPage();
        for (Group group : Group.values()) {
            options.lines(".SS " + group.title());
            ConfigSchema.options().stream()
                    .filter(row -> row.group() == group)
                    .forEach(row -> flag(options, row));
        }
        ManPage.assertPartsCurrent(
                ROOT.resolve("man/pd-node.8"),
                Map.of(
                        "options",
                        options,
                        "ignored flags",
                        etcdFlags(Effect.IGNORED),
                        "refused flags",
                        etcdFlags(Effect.REFUSED)));
    }

    @Test
    void thePageOfTheFileIsCurrent() throws IOException {
        ManPage keys = new ManPage();
        for (Group group : Group.values()) {
            List<ConfigKey<?>> rows =
                    ConfigSchema.options().stream()
                            .filter(row -> row.group() == group && !row.fileKeys().isEmpty())
                            .toList();
            if (!rows.isEmpty()) {
                keys.lines(".SS " + group.title());
                rows.forEach(row -> key(keys, row));
            }
        }
        ManPage ignored = new ManPage();
        UnimplementedOptions.pdTables()
                .forEach((table, names) ->
                        ignored.item(
                                table.isEmpty() ? "top level" : "[" + escape(table) + "]",
                                text(names.contains("*") ? "any key" : String.join(", ", names))));
        ManPage.assertPartsCurrent(
                ROOT.resolve("man/pd-node.conf.5"),
                Map.of(
                        "keys",
                        keys,
                        "cluster settings",
                        clusterSettings(),
                        "ignored keys",
                        ignored));
    }

    @Test
    void theExampleFileIsCurrent() throws IOException {
        ManPage.assertCurrent(ROOT.resolve("scripts/systemd/pd-node.toml"), example());
    }

    @Test
    void exampleFileWithAllDefaultsIsAccepted() throws IOException {
        StringBuilder content = new StringBuilder();
        example()
                .lines()
                .filter(line -> line.matches("# [a-z.-]+ = [^<]*") || line.startsWith("["))
                .filter(line -> !line.contains("standard error"))
                .forEach(line -> content.append(line.replaceFirst("^# ", "")).append('\n'));
        Path file = Files.writeString(folder.resolve("pd.toml"), content);

        LoadResult result =
                ConfigLoader.load(
                        new String[] {"--config=" + file, "--data-dir=" + folder.resolve("d")},
                        Map.of());

        assertInstanceOf(LoadResult.Start.class, result, result.toString());
    }

    private static void flag(ManPage page, ConfigKey<?> row) {
        String letter = row.letter() == 0 ? "" : bold("-" + row.letter()) + ", ";
        String value =
                row.isSwitch()
                        ? "[=" + italic("true|false") + "]"
                        : " " + italic(row.placeholder());
        String aliases =
                row.aliases().isEmpty()
                        ? ""
                        : " Also --" + String.join(", --", row.aliases()) + ".";
        page.item(
                letter + bold("--" + row.name()) + value,
                text(row.doc() + defaultSentence(row) + aliases));
    }

    private static void key(ManPage page, ConfigKey<?> row) {
        String bounds = row.bounds().isEmpty() ? "" : " Accepts " + row.bounds() + ".";
        String when = row.reloadable() ? "on reload, without a restart" : "at the next start";
        String names =
                "Flag %s, variable %s; takes effect %s."
                        .formatted(bold("--" + row.name()), bold(row.environmentName()), when);
        page.item(
                bold(row.fileKeys().get(0)) + " = " + italic(row.placeholder()),
                text(row.doc() + bounds + defaultSentence(row)),
                String.join("\n", wrap(names, SOURCE_WIDTH)));
    }

    private static String defaultSentence(ConfigKey<?> row) {
        return row.shownDefault().isEmpty() ? "" : " Default: " + row.shownDefault() + ".";
    }

    private static ManPage etcdFlags(Effect effect) {
        List<String> flags =
                UnimplementedOptions.etcdFlags().stream()
                        .filter(flag ->
                                UnimplementedOptions.ofEtcdFlag(flag).orElseThrow() == effect)
                        .toList();
        return new ManPage().lines(text("--" + String.join(", --", flags)));
    }

    private static ManPage clusterSettings() {
        ManPage page = new ManPage();
        for (ConfigTable.Row<?> row : ConfigTable.rows()) {
            if (ScheduleRows.DEPRECATED.contains(row)) {
                continue;
            }
            Object json = row.defaultJson();
            boolean scalar =
                    !(json == null || json instanceof List<?> || json instanceof Map<?, ?>);
            String byDefault = scalar ? " Default: " + ValueRange.shown(json) + "." : "";
            String values = " Accepts " + row.range().description() + "." + byDefault;
            boolean quoted = row.type().form() == ValueForm.SWITCH;
            page.item(
                    bold(row.path()),
                    text(row.help() + (quoted ? values.replace("\"", "") : values)));
        }
        return page;
    }

    /** Returns an example file that lists every key with its default, commented out. */
    private static String example() {
        Map<String, List<String>> tables = new LinkedHashMap<>();
        tables.put("", new ArrayList<>());
        for (ConfigKey<?> row : ConfigSchema.options()) {
            if (row.fileKeys().isEmpty()) {
                continue;
            }
            String key = row.fileKeys().get(0);
            int dot = key.lastIndexOf('.');
            List<String> lines =
                    tables.computeIfAbsent(
                            key.substring(0, Math.max(0, dot)), table -> new ArrayList<>());
            boolean number =
                    ConfigDuration.isWholeNumber(row.defaultText())
                            && !row.placeholder().equals("DURATION");
            // Show a derived default only if it is a template with a <placeholder>. A default
            // described in prose is not a valid value, so leave it out.
            boolean isValue = row.defaultText().isEmpty() && row.shownDefault().contains("<");
            String text = isValue ? row.shownDefault() : row.defaultText();
            String value = row.isSwitch() || number ? text : "\"" + text + "\"";
            wrap(row.doc(), SOURCE_WIDTH - 2).forEach(line -> lines.add("# " + line));
            lines.add("# " + key.substring(dot + 1) + " = " + value);
        }
        StringBuilder text = new StringBuilder();
        text.append("# Keys of pd-node with their defaults; see pd-node.conf(5).\n");
        text.append(
                "# PD's tables, such as [replication] and [schedule], may be added: they are\n");
        text.append("# the initial settings of a new cluster.\n");
        tables.forEach((table, lines) -> {
            text.append('\n').append(table.isEmpty() ? "" : "[" + table + "]\n");
            lines.forEach(line -> text.append(line).append('\n'));
        });
        return text.toString();
    }

    private static String text(String plain) {
        return String.join("\n", wrap(escape(plain), SOURCE_WIDTH));
    }

    /** Wraps text into lines. No line starts with a period, which roff would read as a request. */
    private static List<String> wrap(String text, int width) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder();
        for (String word : text.split(" ")) {
            boolean full = line.length() + 1 + word.length() > width;
            if (line.length() > 0 && full && !word.startsWith(".")) {
                lines.add(line.toString());
                line.setLength(0);
            }
            line.append(line.length() == 0 ? "" : " ").append(word);
        }
        lines.add(line.toString());
        return lines;
    }
}
