/**
 * Implements {@code pd-node storage}, which inspects, verifies, copies and converts the data
 * directory of a stopped node.
 *
 * <p>All commands read a storage as one ordered stream of its log entries, key-value pairs,
 * snapshot and regions, called its {@linkplain org.pdtoolkit.member.content.ContentSink content}.
 * {@link org.pdtoolkit.tools.storage.ContentSource} produces the stream in the same order for every
 * backend. The consumer builds a new storage ({@link org.pdtoolkit.tools.storage.ContentBuilder}),
 * writes an export ({@link org.pdtoolkit.member.content.ContentEncoder}), or verifies the data. Two
 * storages hold the same data if their streams have equal digests.
 *
 * <p>Start with {@link org.pdtoolkit.tools.storage.StorageCommand}.
 */
package org.pdtoolkit.tools.storage;
