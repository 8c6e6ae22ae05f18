/**
 * Schedulers optimize a healthy cluster: they balance leaders and data, evict leaders from stores,
 * and scatter regions. Checkers, in another package, repair regions.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.scheduler.Schedulers}, which runs every {@link
 * org.pdtoolkit.schedule.scheduler.Scheduler}; {@link
 * org.pdtoolkit.schedule.scheduler.BalanceLeader} is a typical example. This package may import
 * region, option, store, rule, hot, cluster and operator.
 */
package org.pdtoolkit.schedule.scheduler;
