/**
 * The HTTP pages of etcd: health, version and metrics. Start with {@link
 * org.pdtoolkit.server.etcd.pages.EtcdPages}.
 */
package org.pdtoolkit.etcdapi.http;
