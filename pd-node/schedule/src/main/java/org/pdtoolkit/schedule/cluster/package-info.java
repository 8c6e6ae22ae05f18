/**
 * The cluster state that scheduling decisions are based on.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.cluster.Cluster}. May import the lower packages:
 * region, option, store, rule, hot.
 */
package org.pdtoolkit.schedule.cluster;
