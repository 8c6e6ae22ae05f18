/**
 * Joins the storage SPI to Raft: translates records, never decides anything.
 *
 * <p>Start with {@link org.pdtoolkit.member.disk.RaftLog}.
 */
package org.pdtoolkit.member.disk;
