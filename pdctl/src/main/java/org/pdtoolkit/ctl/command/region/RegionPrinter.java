package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.KeyAnnotations;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.Yaml;
import org.pdtoolkit.ctl.text.Words;

/** Prints a region list of any length as one document in PD's form. */
record RegionPrinter(Invocation call, RegionView view) {
    /** A longer list is printed in parts of this many regions. */
    static final int PART_REGIONS = 10_000;

    void print(long count, Iterator<String> regions) {
        // A jq filter needs the whole document.
        if (count <= PART_REGIONS || call.settings().jq() != null) {
            view.show(call, RegionLists.json(take(regions, count)));
            return;
        }
        Format format = call.settings().format();
        for (boolean first = true; regions.hasNext(); first = false) {
            Cancellation.check();
            List<String> part = take(regions, PART_REGIONS);
            if (format == Format.TABLE || call.isForPeople()) {
                printRows(part, first);
            } else if (format == Format.JSONL || format == Format.CSV || format == Format.TSV) {
                view.show(call, RegionLists.json(part));
            } else {
                call.session()
                        .console()
                        .data(
                                text(
                                        format == null ? Format.RAW : format,
                                        part,
                                        first ? count : -1,
                                        !regions.hasNext()));
            }
        }
    }

    private static List<String> take(Iterator<String> regions, long count) {
        List<String> part = new ArrayList<>();
        while (part.size() < count && regions.hasNext()) {
            part.add(regions.next());
        }
        return part;
    }

    private void printRows(List<String> part, boolean first) {
        Console console = call.session().console();
        Table table = view.table(RegionScan.list(RegionLists.json(part)), view.states() != null);
        String text = table.text(0, console.paint());
        console.writeStyled(
                first && !call.flag(GlobalOptions.NO_HEADERS)
                        ? text
                        : text.substring(text.indexOf('\n') + 1));
    }

    /**
     * Returns a part of a JSON or YAML document.
     *
     * @param count the length of the whole list for the first part, and otherwise -1
     */
    private String text(Format format, List<String> part, long count, boolean last) {
        if (format == Format.RAW) {
            List<String> regions =
                    call.flag(GlobalOptions.NAMES)
                            ? part.stream().map(json -> Json.compact(tree(json))).toList()
                            : part;
            return (count < 0 ? "," : "{\"count\":" + count + ",\"regions\":[")
                    + String.join(",", regions)
                    + (last ? "]}\n" : "");
        }
        Map<String, Object> document = Map.of("regions", part.stream().map(this::tree).toList());
        if (format == Format.YAML) {
            String yaml = Yaml.text(document);
            return count < 0
                    ? yaml.substring(yaml.indexOf('\n') + 1)
                    : "count: " + count + "\n" + yaml;
        }
        String json = Json.pretty(document);
        int end = json.lastIndexOf("\n  ]");
        return (count < 0 ? "," : "{\n  \"count\": " + count + ",\n  \"regions\": [")
                + json.substring(json.indexOf('[') + 1, last ? json.length() : end);
    }

    private Object tree(String json) {
        return call.flag(GlobalOptions.NAMES) && call.names().isOn()
                ? KeyAnnotations.add(Json.parse(json), call.names())
                : Json.parse(json);
    }

    /**
     * Returns the last line of a list, such as {@code 12 of 42 regions}; {@code total} may be -1.
     */
    static String summary(long shown, long total) {
        if (total < shown) {
            return shown == 0 ? "none" : Words.count(shown, "region");
        }
        return (shown == 0 ? "none" : Long.toString(shown)) + " of " + Words.count(total, "region");
    }
}
