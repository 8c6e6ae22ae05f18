package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.ctl.bundle.Bundle;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.tidb.KeyName;
import org.pdtoolkit.ctl.tidb.Schema;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.TableRanges;

/** The flag {@code --table}, and the lookup of a table that the user names. */
public final class TableOption {
    public static final String FLAG = "--table";

    private static final String LIST = "'pdctl table' lists the databases and tables";

    private TableOption() {}

    public static CommandNode addTo(CommandNode node) {
        return node.option(
                FLAG,
                "DB.TABLE",
                "only this table, partition or index; also an id: t45",
                CompletionSource.TABLES);
    }

    /** Returns the table of the flag, or {@code null}. An id also works without TiDB. */
    public static TableRanges read(Invocation call) {
        String text = call.option(FLAG);
        if (text == null) {
            return null;
        }
        requireKeys(call);
        long id = SqlName.id(text);
        SqlName name = SqlName.parse(text);
        if (id == TableKeys.NO_TABLE && (name.database().isEmpty() || name.table().isEmpty())) {
            throw CtlException.usage(
                    "invalid --table '" + text + "': expected DB.TABLE, or an id such as t45",
                    LIST);
        }
        if (id == TableKeys.NO_TABLE) {
            return byName(call, text);
        }
        // The data of a partitioned table is under other ids, which only TiDB knows.
        TableInfo table = null;
        try {
            table = call.tidb().isOff() ? null : call.tidb().schema().byId(id);
        } catch (CtlException e) {
            Cancellation.check();
            call.note(
                    "if t"
                            + id
                            + " is partitioned, its partitions are not selected: "
                            + e.getMessage());
        }
        return new TableRanges(table == null ? TableInfo.unnamed(id) : withKeys(table).only(id));
    }

    /**
     * Returns the table, partition or index with a name. The notation that pdctl prints takes
     * precedence.
     */
    public static TableRanges byName(Invocation call, String text) {
        Schema schema = call.tidb().schema();
        SqlName literal = SqlName.parse(text);
        KeyName name = KeyName.parse(text);
        TableInfo table = name == null || name.isWholeTable() ? null : schema.byName(name.table());
        if (table != null) {
            try {
                return name.ranges(withKeys(table));
            } catch (CtlException e) {
                // A name such as 'shop.order items' may be typed without backticks.
                if (listed(schema, literal).isEmpty()) {
                    throw e;
                }
            }
        }
        try {
            return new TableRanges(find(schema, literal));
        } catch (CtlException e) {
            if (e.exit() != ExitCode.CANNOT_CONNECT) {
                throw e;
            }
            TableInfo known = listed(schema, literal).orElseThrow(() -> e);
            // An id without a region of its own may be that of a view or a partitioned table.
            if (call.tidb().regionsFrom(known.id()).stream()
                    .noneMatch(region -> TableKeys.idOf(region.startKey()) == known.id())) {
                throw e.withHint(
                        "unless "
                                + known.label()
                                + " is partitioned, select it by its id, t"
                                + known.id());
            }
            noteUndefined(call, known, e);
            return new TableRanges(known);
        }
    }

    /** Says that TiDB has failed to return a table's definition. */
    public static void noteUndefined(Invocation call, TableInfo table, CtlException failure) {
        call.note(
                "the indexes and partitions of "
                        + table.label()
                        + " are unknown: "
                        + failure.getMessage());
    }

    private static Optional<TableInfo> listed(Schema schema, SqlName name) {
        return schema.tables(name.database()).stream()
                .filter(table -> table.name().equalsIgnoreCase(name.table()))
                .findFirst();
    }

    private static TableInfo withKeys(TableInfo table) {
        if (table.view()) {
            throw CtlException.notFound(
                    table.label() + " is a view or a sequence, which has no regions", LIST);
        }
        return table;
    }

    /** Throws if the command reads a redacted bundle, in which no key belongs to a table. */
    public static void requireKeys(Invocation call) {
        if (call.settings().connection().transport() instanceof Bundle bundle
                && bundle.isRedacted()) {
            throw CtlException.failed(
                    "cannot select tables: the keys in this bundle are redacted",
                    "use a bundle that was collected with --no-redact");
        }
    }

    /** Returns a table that has keys, or throws with the closest name. */
    static TableInfo find(Schema schema, SqlName name) {
        TableInfo table = schema.byName(name);
        if (table != null && table.isDefined()) {
            return withKeys(table);
        }
        String database = database(schema, name.database());
        List<String> known = schema.tables(database).stream().map(TableInfo::name).toList();
        if (known.stream().anyMatch(name.table()::equalsIgnoreCase)) {
            throw CtlException.cannotConnect(
                    "TiDB lists " + SqlName.quote(name.table()) + " but cannot read its definition",
                    "check TiKV with 'pdctl doctor'");
        }
        throw notFound(
                "table " + SqlName.quote(database) + "." + SqlName.quote(name.table()),
                ClosestMatch.to(name.table(), known));
    }

    /** Returns a database's name as TiDB spells it, or throws with the closest name. */
    public static String database(Schema schema, String typed) {
        List<String> known = schema.databases();
        return known.stream()
                .filter(typed::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        notFound(
                                "database " + SqlName.quote(typed), ClosestMatch.to(typed, known)));
    }

    private static CtlException notFound(String what, String closest) {
        return CtlException.notFound(
                what + " does not exist",
                closest.isEmpty() ? LIST : "did you mean " + SqlName.quote(closest) + "?");
    }
}
