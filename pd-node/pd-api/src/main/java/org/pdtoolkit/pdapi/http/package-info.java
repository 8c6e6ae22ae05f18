/**
 * The shared parts of PD's HTTP API: forwarding to the leader, error formats, and general
 * endpoints. The other endpoints are in one subpackage per area, such as regions or stores.
 * Endpoints run on the network event loops and never block.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.PdApi}. Source: {@code server/api} and {@code
 * server/apiv2} in PD.
 */
package org.pdtoolkit.pdapi.http;
