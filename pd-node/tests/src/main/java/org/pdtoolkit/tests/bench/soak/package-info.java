/**
 * The endurance test behind {@code scripts/bench/soak}. Start with {@link
 * org.pdtoolkit.tests.bench.soak.SoakBench}.
 */
package org.pdtoolkit.tests.bench.soak;
