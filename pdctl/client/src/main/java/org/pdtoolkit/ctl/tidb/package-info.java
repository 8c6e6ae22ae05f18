/**
 * TiDB's databases, tables, indexes and partitions, of which PD knows only the ids in the keys.
 * Start with {@link org.pdtoolkit.ctl.tidb.Tidb}.
 */
package org.pdtoolkit.ctl.tidb;
