/**
 * Benchmarks of the Raft core. They are not part of the distribution. Start with {@link
 * org.pdtoolkit.raft.bench.ReplicationBenchmark}; {@code scripts/bench/run raft} runs it.
 */
package org.pdtoolkit.raft.bench;
