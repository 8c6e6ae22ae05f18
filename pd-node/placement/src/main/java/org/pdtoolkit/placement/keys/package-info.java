/**
 * The layout of PD's keys in the replicated KV store. May import {@code org.pdtoolkit.bytes} only.
 * Start with {@link org.pdtoolkit.placement.keys.KeyPath}.
 */
package org.pdtoolkit.placement.keys;
