package org.pdtoolkit.ctl.command.table;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.Schema;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** {@code table}: lists TiDB's databases and tables, or shows where one table is stored. */
public final class TableCommand {
    private static final String SORT = "--sort";
    private static final String LIMIT = "--limit";
    private static final String DATABASES = "--databases";
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(60);

    private TableCommand() {}

    public static CommandNode node() {
        return CommandNode.command("table", "Lists TiDB's tables, or shows one.", TableCommand::run)
                .optional(
                        "NAME", "DB to list its tables; DB.TABLE, or an id such as t45", List.of())
                .option(
                        SORT,
                        "BY",
                        "size (default), regions, write, read or name",
                        TableList.ORDERS)
                .option(
                        LIMIT,
                        "N",
                        "only the first N; default: 30 on a terminal, else all",
                        List.of("10", "100", "1000"))
                .flag(DATABASES, "list the databases instead of the tables")
                .about(
                        "For one table, shows its indexes and partitions, its leaders and peers by"
                                + " store and zone, its placement rules, and its unhealthy and hot"
                                + " regions.",
                        "Sizes are TiKV's estimates of one uncompressed replica, and loads are"
                                + " those of the last heartbeat. A region with keys of several"
                                + " tables counts in full for each; '~' marks such figures."
                                + " Without a TiDB, tables have ids.")
                .example("pdctl table --sort write", "pdctl table shop.orders");
    }

    private static void run(Invocation call) {
        String order = call.option(SORT) == null ? TableList.ORDERS.get(0) : call.option(SORT);
        if (!TableList.ORDERS.contains(order)) {
            throw CtlException.usage(
                    "invalid --sort '"
                            + order
                            + "': expected "
                            + String.join(", ", TableList.ORDERS),
                    "for example: pdctl table --sort write");
        }
        String limit = call.option(LIMIT);
        if (limit != null && !limit.matches("[1-9]\\d{0,8}")) {
            throw CtlException.usage(
                    "invalid --limit '" + limit + "': expected a positive number",
                    "for example: pdctl table --limit 100");
        }
        TableOption.requireKeys(call);
        String text = call.arguments().isEmpty() ? "" : call.argument(0);
        long id = SqlName.id(text);
        SqlName name = SqlName.parse(text);
        boolean needsNames = !text.isEmpty() && id == TableKeys.NO_TABLE || call.flag(DATABASES);
        Schema schema =
                needsNames
                        ? call.tidb().schema()
                        : call.tidb().schemaIfAny(call.isQuick(), call::note);
        PdClient client = call.client(SCAN_TIMEOUT);
        if (id != TableKeys.NO_TABLE && (schema == null || !schema.databases().contains(text))) {
            TableInfo table = schema == null ? null : schema.byId(id);
            if (table == null && schema != null) {
                call.note("TiDB has no table with the id " + id + "; it may have been dropped");
            }
            show(call, client, table == null ? TableInfo.unnamed(id) : table, schema);
        } else if (!name.table().isEmpty()) {
            show(call, client, TableOption.find(schema, name), schema);
        } else {
            String database = text.isEmpty() ? null : TableOption.database(schema, name.database());
            List<RegionRun> runs =
                    RegionRuns.read(client, KeySpan.ALL, TableKeys.TABLE_PREFIX_BYTES, call::note);
            TableList.Selection selection =
                    new TableList.Selection(
                            database,
                            call.flag(DATABASES),
                            order,
                            limit == null ? 0 : Integer.parseInt(limit));
            call.show(new TableList(schema, runs, selection));
            noteGaps(call, runs, List.of(KeySpan.ALL));
        }
    }

    private static void show(Invocation call, PdClient client, TableInfo table, Schema schema) {
        TableRanges ranges = new TableRanges(table);
        List<RegionRun> runs = ranges.runs(client, call::note);
        TableParts parts = TableParts.of(table, runs, ranges.neighbours(runs, schema));
        call.show(new TableReport(table, parts, TablePlacement.read(client, ranges), call.names()));
        noteGaps(call, runs, table.physicalIds().stream().map(TableKeys::table).toList());
    }

    /** Says so if PD's region cache is incomplete within some ranges, which are in key order. */
    private static void noteGaps(Invocation call, List<RegionRun> runs, List<KeySpan> spans) {
        long unreported = runs.stream().mapToLong(RegionRun::unreported).sum();
        if (unreported > 0) {
            call.note(
                    "the figures are too low: the PD leader has no heartbeat yet of "
                            + Words.count(unreported, "region")
                            + "; try again in a minute");
        }
        if (!RegionRuns.cover(runs, spans)) {
            call.note("the figures may be too low: no region covers some keys; see 'pdctl doctor'");
        }
    }
}
