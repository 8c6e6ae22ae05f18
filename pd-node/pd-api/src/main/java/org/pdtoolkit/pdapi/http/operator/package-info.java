/**
 * HTTP endpoints for operators, schedulers, checkers and scheduling explanations.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.operator.OperatorEndpoints} and {@link
 * org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints}. The logic is in {@code
 * org.pdtoolkit.cluster.operator}.
 */
package org.pdtoolkit.pdapi.http.operator;
