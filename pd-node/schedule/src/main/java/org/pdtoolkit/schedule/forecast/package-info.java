/**
 * Predicts what the checkers will do after a change of stores, replication settings or placement
 * rules, by running them on a private model of the cluster. Used for dry runs, by pd-node and by
 * pdctl. Start with {@link org.pdtoolkit.schedule.forecast.Forecast}.
 */
package org.pdtoolkit.schedule.forecast;
