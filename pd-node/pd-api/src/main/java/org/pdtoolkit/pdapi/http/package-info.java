/**
 * PD's HTTP API, a class for each noun. Pages run on the network loops and never block. Source:
 * {@code server/api} and {@code server/apiv2} of PD. Start with {@link
 * org.pdtoolkit.server.pd.http.PdApi}.
 */
package org.pdtoolkit.pdapi.http;
