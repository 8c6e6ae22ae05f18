package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.bundle.Bundle;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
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
                "only this TiDB table; also an id such as t45",
                CompletionSource.TABLES);
    }

    /** Returns the table of the flag, or {@code null}. An id selects its keys without any TiDB. */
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
        return new TableRanges(
                id == TableKeys.NO_TABLE
                        ? find(call.tidb().schema(), name)
                        : TableInfo.unnamed(id));
    }

    /** Throws if the command reads a redacted bundle, in which no key belongs to a table. */
    public static void requireKeys(Invocation call) {
        if (call.settings().connection().transport() instanceof Bundle bundle
                && bundle.isRedacted()) {
            throw new CtlException(
                    ExitCode.FAILED,
                    "cannot select tables: the keys in this bundle are redacted",
                    "use a bundle that was collected without --redact");
        }
    }

    /** Returns a table that has keys, or throws with the closest name. */
    public static TableInfo find(Schema schema, SqlName name) {
        TableInfo table = schema.byName(name);
        if (table != null && table.view()) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    table.label() + " is a view or a sequence, which has no regions",
                    LIST);
        }
        if (table != null) {
            return table;
        }
        String database = database(schema, name.database());
        List<String> known = schema.tables(database).stream().map(TableInfo::name).toList();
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
                .orElseThrow(
                        () ->
                                notFound(
                                        "database " + SqlName.quote(typed),
                                        ClosestMatch.to(typed, known)));
    }

    private static CtlException notFound(String what, String closest) {
        return new CtlException(
                ExitCode.NOT_FOUND,
                what + " does not exist",
                closest.isEmpty() ? LIST : "did you mean " + SqlName.quote(closest) + "?");
    }
}
