/**
 * etcd's HTTP endpoints for health, version and metrics. Start with {@link
 * org.pdtoolkit.etcdapi.http.EtcdEndpoints}.
 */
package org.pdtoolkit.etcdapi.http;
