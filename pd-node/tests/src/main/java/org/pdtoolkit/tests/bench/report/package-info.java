/**
 * The table and the chart of {@code scripts/bench/report}. Start with {@link
 * org.pdtoolkit.tests.bench.report.Report}.
 */
package org.pdtoolkit.tests.bench.report;
