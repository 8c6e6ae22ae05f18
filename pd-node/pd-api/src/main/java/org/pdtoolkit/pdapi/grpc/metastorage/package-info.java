/**
 * The MetaStorage and global config RPCs, which read and write keys chosen by the client. As in PD,
 * the writes are subject to etcd authentication and have no leader guard.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService}.
 */
package org.pdtoolkit.pdapi.grpc.metastorage;
