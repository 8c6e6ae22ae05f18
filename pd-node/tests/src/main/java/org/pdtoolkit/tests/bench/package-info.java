/**
 * The benchmarks of {@code scripts/bench/run}. Start with {@link org.pdtoolkit.tests.bench.Bench},
 * which lists them.
 */
package org.pdtoolkit.tests.bench;
