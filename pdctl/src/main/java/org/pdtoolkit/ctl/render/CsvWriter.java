package org.pdtoolkit.ctl.render;

import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.api.JsonNumber;

/**
 * Writes records as CSV or TSV. To prevent formula injection, for example through a store label, a
 * cell that a spreadsheet would evaluate is prefixed with an apostrophe. Control characters are
 * escaped also in a pipe, because tools such as {@code head} pass them on to the terminal.
 */
final class CsvWriter {
    // The characters that start a formula, including the full-width forms that East Asian
    // spreadsheets accept.
    private static final String FORMULA_STARTS = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20";
    private static final String NUMBER = "[-+]?\\d+(\\.\\d+)?";

    private final boolean tabs;
    private final boolean headers;
    private Set<String> names = Set.of();

    CsvWriter(boolean tabs, boolean headers) {
        this.headers = headers;
        this.tabs = tabs;
    }

    /**
     * Formats records whose fields are the columns, one per line. A header line comes first, unless
     * the header written by an earlier call already names all of these fields.
     */
    String text(List<?> items) {
        List<Map<String, Object>> records = items.stream().map(Records::fields).toList();
        List<List<?>> lines = new ArrayList<>();
        Set<String> now = Records.names(records);
        if (!names.containsAll(now)) {
            if (headers) {
                lines.add(new ArrayList<>(now));
            }
            names = now;
        }
        records.forEach(record -> lines.add(names.stream().map(record::get).toList()));
        return format(lines);
    }

    /** Formats rows whose columns are fixed, after a header line if it is the first call. */
    String fixed(List<String> columns, List<List<Object>> rows) {
        List<List<?>> lines = new ArrayList<>();
        if (headers && names.isEmpty()) {
            lines.add(columns);
        }
        names = new LinkedHashSet<>(columns);
        lines.addAll(rows);
        return format(lines);
    }

    private String format(List<List<?>> rows) {
        if (tabs) {
            StringBuilder text = new StringBuilder();
            rows.forEach(row ->
                    text.append(
                            row.stream()
                                    .map(value -> SafeText.lines(escaped(cell(value))))
                                    .collect(Collectors.joining("\t", "", "\n"))));
            return text.toString();
        }
        StringWriter text = new StringWriter();
        try (CsvGenerator csv =
                new CsvFactory()
                        .enable(CsvGenerator.Feature.STRICT_CHECK_FOR_QUOTING)
                        .createGenerator(text)) {
            for (List<?> row : rows) {
                csv.writeStartArray();
                for (Object value : row) {
                    csv.writeString(withoutControls(cell(value)));
                }
                csv.writeEndArray();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static String cell(Object value) {
        String cell = Records.cell(value);
        return value instanceof JsonNumber || value instanceof Number ? cell : escapeFormula(cell);
    }

    private static String escapeFormula(String cell) {
        for (int i = 0; i < cell.length(); i++) {
            char c = cell.charAt(i);
            if (FORMULA_STARTS.indexOf(c) >= 0) {
                return cell.matches(NUMBER) ? cell : "'" + cell;
            }
            // Skip leading spaces and quotes when looking for a formula character, because programs
            // that import TSV strip those spaces and quotes.
            if (c != ' ' && c != '"') {
                return cell;
            }
        }
        return cell;
    }

    /** Escapes control characters except tabs and line breaks, which CSV can represent. */
    private static String withoutControls(String cell) {
        return Arrays.stream(cell.split("\r", -1))
                .map(SafeText::lines)
                .collect(Collectors.joining("\r"));
    }

    /** Escapes tabs and newlines in a TSV cell, so that every line has the same columns. */
    private static String escaped(String cell) {
        return cell.replace("\\", "\\\\")
                .replace("\t", "\\t")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
    }
}
