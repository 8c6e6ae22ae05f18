/**
 * The shared parts of PD's HTTP API: forwarding to the leader, error formats, and the endpoints
 * that belong to no subject. The other endpoints are in one subpackage per subject. Endpoints run
 * on the network event loops and never block.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.PdApi}. Source: {@code server/api} and {@code
 * server/apiv2} in PD.
 */
package org.pdtoolkit.pdapi.http;
