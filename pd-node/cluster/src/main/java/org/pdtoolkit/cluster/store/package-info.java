/**
 * The lifecycle of stores: registration, heartbeats, administrative changes, unsafe recovery
 * requests, resolved timestamps, and the TiKV configuration.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.store.StoreRegistration} and {@link
 * org.pdtoolkit.cluster.store.StoreChanges}, which write store records; {@link
 * org.pdtoolkit.cluster.store.StoreRecords} applies the records to scheduling.
 */
package org.pdtoolkit.cluster.store;
