/**
 * Unsafe recovery: restores regions that have permanently lost a majority of their voters, at the
 * cost of their most recent writes. In each round the stores report all their peers and receive a
 * plan.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.recovery.UnsafeRecovery}. May import {@code
 * schedule.cluster} and its imports. Source: PD's {@code pkg/unsaferecovery}.
 */
package org.pdtoolkit.schedule.recovery;
