/**
 * Load statistics: tracks the regions and peers with unusually high read or write traffic.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.hot.HotPeers}. This package may import region,
 * option, store and rule.
 */
package org.pdtoolkit.schedule.hot;
