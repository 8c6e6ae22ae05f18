/**
 * The MetaStorage and global config RPCs, which read and write keys chosen by the client. As in PD,
 * the writes are subject to etcd authentication and are not conditional on PD leadership.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.grpc.metastorage.MetaStorageService}.
 */
package org.pdtoolkit.pdapi.grpc.metastorage;
