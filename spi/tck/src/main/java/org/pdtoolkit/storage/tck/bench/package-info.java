/**
 * A benchmark for all storage backends, run by {@code scripts/bench/run storage}. Each backend runs
 * the same workload, alternating with a raw file I/O baseline. Start with {@link
 * org.pdtoolkit.storage.tck.bench.StorageBenchmark}.
 */
package org.pdtoolkit.storage.tck.bench;
