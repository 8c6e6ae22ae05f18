package org.pdtoolkit.ctl.tidb;

import java.util.List;

/**
 * A source of TiDB's tables: its status port, or a debug bundle. Names are not case-sensitive. Each
 * method throws a {@link org.pdtoolkit.ctl.client.CtlException} if the source fails.
 */
public interface Schema {
    /** Returns the names of the databases, without those that TiDB keeps only in memory. */
    List<String> databases();

    /** Returns the tables of a database. They may lack their indexes and partitions. */
    List<TableInfo> tables(String database);

    /** Returns the table that has this id or a partition with it, or {@code null}. */
    TableInfo byId(long id);

    /** Like {@link #byId} for several ids. The tables may lack their database. */
    List<TableInfo> byIds(List<Long> ids);

    /** Returns the table, or {@code null} if there is none. */
    TableInfo byName(SqlName name);
}
