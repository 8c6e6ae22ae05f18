package org.pdtoolkit.ctl.command.table;

import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.HealthNotes;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.RegionRuns;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.Catalog;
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
    private static final String PARTITIONS = "--partitions";
    private static final String INDEXES = "--indexes";
    private static final String STORE = "--store";
    private static final String MISPLACED = "--misplaced";
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(60);

    private TableCommand() {}

    public static CommandNode node() {
        return CommandNode.command("table", "Lists TiDB's tables, or shows one.", TableCommand::run)
                .readsBundle()
                .schema(TableList.Item[].class)
                .about(
                        "To keep a table's leaders in a zone, use a placement policy in TiDB;"
                                + " 'pdctl help placement' has the SQL.")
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
                .flag(PARTITIONS, "list each partition separately")
                .flag(INDEXES, "list the rows and each index separately")
                .option(
                        STORE,
                        "IDS",
                        "count only regions with a peer on any of these stores",
                        CompletionSource.STORES)
                .flag(MISPLACED, "count only regions that do not meet their policy or rules")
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
        String order = ListOptions.order(call, TableList.ORDERS, "pdctl table --sort write");
        int limit = (int) ListOptions.limit(call, 0, "pdctl table --limit 100");
        TableOption.requireKeys(call);
        String text = call.arguments().isEmpty() || meansAll(call) ? "" : call.argument(0);
        long id = SqlName.id(text);
        SqlName name = SqlName.parse(text);
        if (call.flag(DATABASES) && (call.flag(PARTITIONS) || call.flag(INDEXES))) {
            throw CtlException.usage(
                    "--databases cannot be combined with --partitions or --indexes",
                    "omit one of them");
        }
        boolean needsNames = !text.isEmpty() && id == TableKeys.NO_TABLE || call.flag(DATABASES);
        Schema schema =
                needsNames
                        ? call.tidb().schema()
                        : call.tidb().schemaIfAny(call.isQuick(), call::note);
        if (id != TableKeys.NO_TABLE
                && (schema == null
                        || !Cancellation.orElse(() -> schema.databases().contains(text), false))) {
            show(call, new TableRanges(byId(call, schema, id)), schema);
        } else if (!name.table().isEmpty()) {
            show(call, TableOption.byName(call, text), schema);
        } else {
            String database = text.isEmpty() ? null : TableOption.database(schema, name.database());
            list(
                    call,
                    schema,
                    new TableList.Selection(
                            database,
                            call.flag(DATABASES),
                            call.flag(PARTITIONS),
                            call.flag(INDEXES),
                            filter(call),
                            order == null ? TableList.ORDERS.getFirst() : order,
                            limit));
        }
    }

    private static RegionFilter filter(Invocation call) {
        return new RegionFilter(ListOptions.storeIds(call, STORE, "table"), call.flag(MISPLACED));
    }

    /** Returns whether the argument is the verb "list", and not a database of that name. */
    private static boolean meansAll(Invocation call) {
        if (!call.argument(0).equals("list")) {
            return false;
        }
        Schema schema = call.tidb().schemaIfAny(call.isQuick(), note -> {});
        return schema == null || schema.databases().stream().noneMatch("list"::equalsIgnoreCase);
    }

    private static TableInfo byId(Invocation call, Schema schema, long id) {
        TableInfo unnamed = TableInfo.unnamed(id);
        if (schema == null) {
            return unnamed;
        }
        try {
            TableInfo table = schema.byId(id);
            if (table == null) {
                call.note("TiDB has no table with the id " + id + "; it may have been dropped");
            } else if (table.id() != id) {
                call.note(
                        "t"
                                + id
                                + " is the partition "
                                + table.label(id)
                                + "; showing its whole table");
            }
            return table == null ? unnamed : table;
        } catch (CtlException e) {
            Cancellation.check();
            TableInfo listed =
                    Catalog.listed(schema, call.tidb().timeLimit()).getOrDefault(id, unnamed);
            TableOption.noteUndefined(call, listed, e);
            return listed;
        }
    }

    private static void list(Invocation call, Schema schema, TableList.Selection selection) {
        List<RegionRun> runs =
                selection
                        .filter()
                        .read(
                                call.client(SCAN_TIMEOUT),
                                selection.indexes()
                                        ? TableKeys.INDEX_PREFIX_BYTES
                                        : TableKeys.TABLE_PREFIX_BYTES,
                                call::note);
        SortedSet<Long> ids = Catalog.startIds(runs);
        Catalog catalog =
                schema == null
                        ? Catalog.of(List.of(), ids, "no TiDB")
                        : Catalog.read(
                                schema,
                                ids,
                                selection.detailedIds(runs),
                                call.isForPeople() ? call.tidb().timeLimit() : Catalog.UNLIMITED);
        call.show(new TableList(catalog, runs, selection));
        if (schema != null && !catalog.isComplete()) {
            call.note(catalog.note());
        }
        noteGaps(call, runs, selection.filter().isAll() ? List.of(KeySpan.ALL) : List.of());
        HealthNotes.afterSummary(call);
    }

    private static void show(Invocation call, TableRanges ranges, Schema schema) {
        TableInfo table = ranges.table();
        if (Stream.of(PARTITIONS, INDEXES, STORE, MISPLACED).anyMatch(call::flag)) {
            throw CtlException.usage(
                    "--partitions, --indexes, --store and --misplaced apply only to"
                            + " the list of tables",
                    "omit the flag: the report of one table has its parts, stores and rules");
        }
        if (ranges.isRowsOrIndex()) {
            throw CtlException.usage(
                    "'" + call.argument(0) + "' is not a whole table or partition",
                    "name only " + table.label() + ", or pass this name to 'pdctl region --table'");
        }
        PdClient client = call.client(SCAN_TIMEOUT);
        List<RegionRun> runs = ranges.runs(client, call::note);
        List<KeySpan> neighbours =
                table.isDefined()
                        ? Cancellation.orElse(() -> ranges.neighbours(runs, schema), null)
                        : null;
        TableParts parts =
                TableParts.of(
                        table,
                        runs,
                        neighbours == null ? ranges.neighbours(runs, null) : neighbours);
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
