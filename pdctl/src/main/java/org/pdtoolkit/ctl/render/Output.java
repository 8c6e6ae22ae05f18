package org.pdtoolkit.ctl.render;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/**
 * Prints the results of one command in the selected format. A command may print several results.
 */
public final class Output {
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
     * @param columns the columns to print as a table, CSV or TSV; {@code null} for the default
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
        boolean human = format == null && jq == null && view.defaultsToTable();
        // A list's command may also make a change, as 'store limit' does.
        if (columns != null && !"success".equals(Json.field(view.tree(), "status"))) {
            showRows(columns.rows(view));
        } else if (format == Format.TABLE || human && console.tty().out()) {
            console.writeStyled(picture(view));
        } else {
            console.data(jq == null ? text(view) : filtered(jq.apply(view.tree())));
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
            console.data(sheet(format == Format.TSV).fixed(columns.selected(), rows));
        } else {
            // Without a width, the table never wraps a row or turns it into a block.
            console.writeStyled(columns.table(rows, headers && first).text(0, console.paint()));
        }
    }

    private String picture(View view) {
        Colors paint = console.paint();
        if (jq != null || !headers) {
            Table table = jq == null ? view.table() : Table.of(jq.whole(jq.apply(view.tree())));
            Table shown = headers ? table : new Table(List.of(), table.rows());
            return shown.text(console.tty().columns(), paint);
        }
        return view.render(Screen.of(console.tty()), paint);
    }

    private String text(View view) {
        return switch (format == null ? Format.RAW : format) {
            case RAW -> view.raw();
            case JSON -> Json.pretty(view.tree());
            case JSONL -> lines(Records.of(view.tree()));
            case YAML -> yaml(view.tree());
            case CSV -> sheet(false).text(view.records(), view::extraColumns);
            case TSV -> sheet(true).text(view.records(), view::extraColumns);
            case TABLE -> throw new IllegalStateException("tables are rendered separately");
        };
    }

    /**
     * Formats the results of the jq filter. If the expression builds one list, a line-based format
     * such as CSV prints one item per line.
     */
    private String filtered(List<Object> results) {
        if (format == null) {
            return lines(results);
        }
        List<?> items = jq.whole(results) instanceof List<?> list ? list : results;
        StringBuilder text = new StringBuilder();
        switch (format) {
            case RAW -> results.forEach(r -> text.append(plain(r)).append('\n'));
            case JSON -> results.forEach(r -> text.append(Json.pretty(r)));
            case JSONL -> text.append(lines(items));
            case YAML -> results.forEach(r -> text.append(yaml(r)));
            case CSV -> text.append(cells(items, false));
            case TSV -> text.append(cells(items, true));
            case TABLE -> throw new IllegalStateException("tables are rendered separately");
        }
        return text.toString();
    }

    /** Formats a value like {@code jq -r}: strings have no quotes. */
    private static String plain(Object value) {
        return value instanceof String text ? text : Json.compact(value);
    }

    private static String lines(List<?> items) {
        StringBuilder text = new StringBuilder();
        items.forEach(item -> text.append(Json.compact(item)).append('\n'));
        return text.toString();
    }

    private String yaml(Object tree) {
        String separator = first ? "" : "---\n";
        first = false;
        return separator + Yaml.text(tree);
    }

    private String cells(List<?> items, boolean tabs) {
        return sheet(tabs).text(items, item -> Map.of());
    }

    private CsvWriter sheet(boolean tabs) {
        sheet = sheet == null ? new CsvWriter(tabs, headers) : sheet;
        return sheet;
    }
}
