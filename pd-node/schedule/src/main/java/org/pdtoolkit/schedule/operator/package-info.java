/**
 * Builds, runs, rate-limits and records operators, which change regions step by step.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.operator.OperatorController}, which runs them, and
 * {@link org.pdtoolkit.schedule.operator.OperatorBuilder}. {@link
 * org.pdtoolkit.schedule.operator.Command} is the message that is sent to a store. May import all
 * lower packages: region, option, store, rule, hot, cluster.
 */
package org.pdtoolkit.schedule.operator;
