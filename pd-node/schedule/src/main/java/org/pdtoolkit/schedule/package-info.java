/**
 * Decides where regions and their peers are placed. The inputs are heartbeats and ticks; the
 * outputs are operators and the reasons for each decision.
 *
 * <p>The module is deterministic and uses no protobuf, clock, thread, future, file or logger. The
 * caller passes in time as milliseconds of a monotonic clock, and randomness as a seeded generator.
 * One thread owns all state except the region snapshots, which any thread may read. May import
 * {@code org.pdtoolkit.bytes} and the JDK's collections only.
 *
 * <p>Each package depends only on earlier ones in this order: {@code region}, {@code option},
 * {@code store}, {@code rule}, {@code hot}, {@code cluster} (all state that decisions are based
 * on), {@code operator}, {@code checker} and {@code scheduler}.
 */
package org.pdtoolkit.schedule;
