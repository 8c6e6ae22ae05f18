/**
 * PD leader election: the leader key and its lease, the fence that is checked before serving a
 * request, the election loop, leader priorities, and the guarded write path ({@link
 * org.pdtoolkit.placement.election.LeaderWriter}).
 *
 * <p>May import the root packages of placement and kv, {@code placement.keys} and {@code
 * org.pdtoolkit.bytes}. Timestamps, ids and the cluster plug in through {@link
 * org.pdtoolkit.placement.election.LeaderService}. Start with {@link
 * org.pdtoolkit.placement.election.LeaderElection}; ADR 0002 has the safety argument.
 */
package org.pdtoolkit.placement.election;
