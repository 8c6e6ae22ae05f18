package org.pdtoolkit.ctl.command.region;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.region.KeySpan;

/** The region lists of {@code --table}. They have the form of PD's responses. */
record RegionsOfTable(Invocation call, TableRanges table) {
    /** Maps the route of a top list to the field by which it sorts. */
    private static final Map<String, String> ORDERS =
            Map.of(
                    "readflow",
                    "read_bytes",
                    "writeflow",
                    "written_bytes",
                    "confver",
                    "conf_ver",
                    "version",
                    "version",
                    "size",
                    "approximate_size",
                    "keys",
                    "approximate_keys",
                    "cpu",
                    "cpu_usage");

    /** Returns {@code null} if the flag was not given. */
    static RegionsOfTable read(Invocation call) {
        TableRanges table = TableOption.read(call);
        return table == null ? null : new RegionsOfTable(call, table);
    }

    void showAll() {
        List<String> regions = new ArrayList<>();
        eachPage(page -> page.forEach(region -> regions.add(Json.compact(region))));
        show(regions);
    }

    void showPages() {
        eachPage(
                page -> {
                    if (!page.isEmpty()) {
                        show(page.stream().map(Json::compact).toList());
                    }
                });
    }

    /** Shows the table's part of one of PD's lists. */
    void showPartOf(String path, Predicate<Object> wanted) {
        List<Object> regions = new ArrayList<>();
        read(path, regions);
        show(regions.stream().filter(wanted).map(Json::compact).toList());
    }

    /** Shows a top list, which PD computes only for the whole cluster. */
    void showTop(String route, long limit) {
        String field = ORDERS.get(route);
        if (field == null) {
            throw CtlException.usage(
                    "--table cannot sort by queries, which PD's region list lacks",
                    "sort by bytes, or use 'pdctl hot read --table' or 'pdctl hot write --table'");
        }
        ToLongFunction<Object> value =
                region ->
                        JsonNumbers.unsigned(
                                route.contains("ver") ? Json.field(region, "epoch") : region,
                                field);
        List<Object> best = new ArrayList<>();
        eachPage(
                page -> {
                    best.addAll(page);
                    best.sort(Comparator.comparingLong(value).reversed());
                    best.subList((int) Math.min(limit, best.size()), best.size()).clear();
                });
        show(best.stream().map(Json::compact).toList());
    }

    private void show(List<String> regions) {
        String body =
                "{\"count\":"
                        + regions.size()
                        + ",\"regions\":["
                        + String.join(",", regions)
                        + "]}";
        call.show(RegionView.of(body, call.names()));
    }

    private void eachPage(Consumer<List<Object>> action) {
        Bytes reached = Bytes.EMPTY;
        for (KeySpan span : table.spans()) {
            // The last region of one range can reach into the next one.
            reached = reached.compareTo(span.start()) > 0 ? reached : span.start();
            while (span.contains(reached)) {
                List<Object> page = new ArrayList<>();
                Bytes end = read(RegionScan.pagePath(new KeySpan(reached, span.end())), page);
                action.accept(page);
                if (end != null && end.isEmpty()) {
                    return;
                }
                reached = end == null || end.compareTo(reached) <= 0 ? span.end() : end;
            }
        }
    }

    /** Collects the table's regions in a list, and returns the list's last end key, if any. */
    private Bytes read(String path, List<Object> regions) {
        Bytes[] end = new Bytes[1];
        Request request = new Request("get the regions", "GET", path, null);
        call.client()
                .read(
                        call.flag("--no-forward") ? request.local() : request,
                        body -> {
                            regions.clear();
                            try (JsonParser parser = new JsonFactory().createParser(body)) {
                                parser.nextToken();
                                while (parser.nextToken() != null) {
                                    if (parser.currentToken() == JsonToken.START_OBJECT) {
                                        Object region = Json.value(parser);
                                        end[0] = RegionRuns.key(region, "end_key");
                                        if (table.overlaps(
                                                new KeySpan(
                                                        RegionRuns.key(region, "start_key"),
                                                        end[0]))) {
                                            regions.add(region);
                                        }
                                    }
                                }
                            }
                        });
        return end[0];
    }
}
