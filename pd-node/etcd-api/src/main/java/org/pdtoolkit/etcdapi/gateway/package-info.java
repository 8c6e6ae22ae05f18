/**
 * The JSON gateway: etcd's gRPC services as JSON over HTTP/1.1, under {@code /v3/}.
 *
 * <p>Start with {@link org.pdtoolkit.etcdapi.gateway.JsonGateway}. The gateway has no service
 * logic. It converts a request with the proto3 JSON mapping and sends it over an in-process
 * channel, through the same interceptors and services as a gRPC call.
 */
package org.pdtoolkit.etcdapi.gateway;
