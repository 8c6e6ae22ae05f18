/** The summary at the end of {@code scripts/test}. Start with {@link TestReport}. */
package org.pdtoolkit.tests.report;
