/**
 * Adapts the storage SPI to Raft. Only translates records and contains no Raft logic.
 *
 * <p>Start with {@link org.pdtoolkit.member.disk.RaftLog}.
 */
package org.pdtoolkit.member.disk;
