/**
 * The stores of the cluster: their metadata, heartbeat statistics and rate limits.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.store.Store}. May import {@code
 * org.pdtoolkit.schedule.region}, {@code org.pdtoolkit.schedule.option} and {@code
 * org.pdtoolkit.bytes}.
 */
package org.pdtoolkit.schedule.store;
