/**
 * Benchmarks of the Raft core, which are not distributed. Start with {@link
 * org.pdtoolkit.raft.bench.ReplicationBenchmark}; {@code scripts/bench/raft} runs it.
 */
package org.pdtoolkit.raft.bench;
