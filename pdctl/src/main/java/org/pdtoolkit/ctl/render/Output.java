package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.WriteWatch;

/**
 * Prints the results of one command in the selected format. A command may print several results.
 */
public final class Output {
    private static final String FORMATTING = "formatting the result";

    private final Console console;
    private final Format format;
    private final Jq jq;
    private final boolean headers;
    private final Columns columns;
    private CsvWriter sheet;
    private boolean first = true;

    /**
     * Creates the output.
     *
     * @param format the output format, or {@code null} for the default. The default is pd-ctl's
     *     output, except that some results are shown as a table on a terminal.
     * @param jq a filter for each result, or {@code null}
     * @param headers whether tables, CSV and TSV have a header line
     * @param columns the columns to print as a table, CSV or TSV; {@code null} if the command
     *     prints no list, or prints it in another way
     * @throws CtlException if the filter is invalid; this is detected before the command sends any
     *     request
     */
    public Output(Console console, Format format, String jq, boolean headers, Columns columns) {
        this.columns = columns;
        this.headers = headers;
        this.console = console;
        this.format = format;
        this.jq = jq == null ? null : new Jq(jq);
    }

    /** Prints a result. */
    public void show(View view) {
        Object tree = columns == null ? null : view.tree();
        // A list's command may also make a change, as 'store limit' does.
        if (columns == null || isSuccess(tree)) {
            showWhole(view);
        } else {
            showRows(columns.rows(view, tree));
            first = false;
        }
    }

    static Object tree(View view) {
        Object tree = view.tree();
        return isSuccess(tree) ? WriteWatch.describe(tree) : tree;
    }

    private static boolean isSuccess(Object tree) {
        return "success".equals(Json.fields(tree).get("status"));
    }

    /** Prints a result that is not the command's list. */
    public void showWhole(View view) {
        boolean human = format == null && jq == null && view.defaultsToTable();
        if (format == Format.TABLE || human && console.tty().out()) {
            console.writeStyled(console.withProgress(FORMATTING, () -> picture(view)));
        } else if (jq != null) {
            Body json = view.json();
            console.data(console.withProgress("applying --jq", () -> filtered(jq.apply(json))));
        } else if (format == null || format == Format.RAW) {
            view.printRaw(console);
        } else {
            console.data(console.withProgress(FORMATTING, () -> text(view)));
        }
        first = false;
    }

    /** Prints the header of the selected columns, if the command has printed no result. */
    public void finish() {
        if (columns != null && first) {
            showRows(List.of());
        }
    }

    private void showRows(List<List<Object>> rows) {
        if (format != null && format.isDelimited()) {
            console.data(sheet().fixed(columns.selected(), rows));
        } else {
            // Without a width, the table never wraps a row or turns it into a block.
            console.writeStyled(columns.table(rows, headers && first).text(0, console.paint()));
        }
    }

    private String picture(View view) {
        Colors paint = console.paint();
        if (jq != null || !headers) {
            Table table = jq == null ? view.table() : Table.of(jq.apply(view.json()).toList());
            Table shown = headers ? table : new Table(List.of(), table.rows());
            return shown.text(console.tty().columns(), paint);
        }
        return view.render(Screen.of(console.tty()), paint);
    }

    private String text(View view) {
        return switch (format) {
            case JSON -> Json.pretty(tree(view));
            case JSONL -> lines(Records.of(tree(view)).stream());
            case YAML -> yaml(tree(view));
            case CSV, TSV -> fields(view.tree());
            case RAW, TABLE -> throw new IllegalStateException(format + " is printed separately");
        };
    }

    /**
     * Formats a result that is no list. The fields that it has depend on the data, so each is a
     * row. The result of a write is one row, whose fields depend only on the command.
     */
    private String fields(Object tree) {
        if (isSuccess(tree)) {
            return sheet().text(List.of(tree));
        }
        List<List<Object>> rows = new ArrayList<>();
        Records.fields(tree).forEach((name, value) -> rows.add(Arrays.asList(name, value)));
        return sheet().fixed(List.of("name", "value"), rows);
    }

    /** Formats the results of the jq filter, each as one record. */
    private String filtered(Stream<Object> results) {
        if (format == null) {
            return lines(results);
        }
        StringBuilder text = new StringBuilder();
        switch (format) {
            case RAW -> results.forEach(r -> text.append(plain(r)).append('\n'));
            case JSON -> results.forEach(r -> text.append(Json.pretty(r)));
            case JSONL -> text.append(lines(results));
            case YAML -> results.forEach(r -> text.append(yaml(r)));
            case CSV, TSV -> text.append(sheet().text(results.toList()));
            case TABLE -> throw new IllegalStateException("tables are rendered separately");
        }
        return text.toString();
    }

    /** Formats a value like {@code jq -r}: strings have no quotes. */
    private static String plain(Object value) {
        return value instanceof String text ? text : Json.compact(value);
    }

    private static String lines(Stream<?> items) {
        StringBuilder text = new StringBuilder();
        items.forEach(item -> text.append(Json.compact(item)).append('\n'));
        return text.toString();
    }

    private String yaml(Object tree) {
        String separator = first ? "" : "---\n";
        first = false;
        return separator + Yaml.text(tree);
    }

    private CsvWriter sheet() {
        sheet = sheet == null ? new CsvWriter(format == Format.TSV, headers) : sheet;
        return sheet;
    }
}
