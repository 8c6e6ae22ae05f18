/**
 * Timestamp allocation (TSO): the oracle, its clock, and the persisted upper bound that keeps
 * timestamps increasing across leader changes.
 *
 * <p>May import the root packages of placement and kv, {@code placement.election}, {@code
 * placement.keys} and {@code org.pdtoolkit.bytes}. Start with {@link
 * org.pdtoolkit.placement.tso.TimestampOracle}, then {@link
 * org.pdtoolkit.placement.tso.TimestampWindow}.
 */
package org.pdtoolkit.placement.tso;
