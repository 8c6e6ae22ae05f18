/**
 * Local TSO: one allocator per datacentre, elected with a leased key, and the synchronization of
 * global timestamps with these allocators.
 *
 * <p>May import {@code placement.tso} and its dependencies. Start with {@link
 * org.pdtoolkit.placement.tso.local.GlobalAllocator}, which explains the ordering guarantee, then
 * {@link org.pdtoolkit.placement.tso.local.LocalAllocator}. ADR 0007 has the safety argument.
 */
package org.pdtoolkit.placement.tso.local;
