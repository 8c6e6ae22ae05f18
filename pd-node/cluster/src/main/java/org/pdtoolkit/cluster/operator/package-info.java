/**
 * Executes client requests that control scheduling: operators, splits, scatters and schedulers.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.operator.RegionRequests} for operators and {@link
 * org.pdtoolkit.cluster.operator.SchedulerRequests} for schedulers. {@link
 * org.pdtoolkit.cluster.operator.Explanations} produces the output of {@code pdctl explain}.
 */
package org.pdtoolkit.cluster.operator;
