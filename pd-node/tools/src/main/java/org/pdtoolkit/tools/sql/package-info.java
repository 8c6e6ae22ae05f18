/**
 * Writes a data directory's content into an ordinary H2 database, for {@code storage export
 * --format h2}. Only this package uses H2's SQL engine. Start with {@link
 * org.pdtoolkit.tools.sql.SqlExport}.
 */
package org.pdtoolkit.tools.sql;
