/**
 * PD leader election: the leader key and its lease, the leadership check before each request is
 * served, the election loop, planned handovers, leader priorities, and writes that are conditional
 * on leadership ({@link org.pdtoolkit.placement.election.LeaderWriter}).
 *
 * <p>May import the root packages of placement and kv, {@code placement.keys} and {@code
 * org.pdtoolkit.bytes}. Timestamps, ids and the cluster plug in through {@link
 * org.pdtoolkit.placement.election.LeaderService}. Start with {@link
 * org.pdtoolkit.placement.election.LeaderElection}; ADR 0002 has the safety argument.
 */
package org.pdtoolkit.placement.election;
