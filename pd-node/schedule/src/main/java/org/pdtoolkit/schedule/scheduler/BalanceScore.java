package org.pdtoolkit.schedule.scheduler;

/**
 * The scores of a store in a balancing scheduler. A move is possible while the source store's
 * {@code asSource} exceeds the target store's {@code asTarget}. Otherwise the difference shows how
 * much more imbalance would trigger a move.
 *
 * @param score the current score, as shown on PD's dashboards
 * @param asSource the score after subtracting the tolerance and the influence of running operators
 * @param asTarget the score after adding the tolerance and the influence of running operators
 */
public record BalanceScore(double score, double asSource, double asTarget) {}
