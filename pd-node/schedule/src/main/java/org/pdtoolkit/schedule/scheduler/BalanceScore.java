package org.pdtoolkit.schedule.scheduler;

/**
 * The scores of a store in a balancing scheduler. A move is possible while the source's {@code
 * asSource} exceeds the target's {@code asTarget}; otherwise the difference shows how far the
 * stores are from a move.
 *
 * @param score the current score, as shown on PD's dashboards
 * @param asSource the score after subtracting the tolerance and the pending influence
 * @param asTarget the score after adding the tolerance and the pending influence
 */
public record BalanceScore(double score, double asSource, double asTarget) {}
