/**
 * HTTP endpoints for stores: status, state, labels, weights, limits, progress, min resolved TS and
 * unsafe recovery. Start with {@link org.pdtoolkit.pdapi.http.store.StoreEndpoints}.
 */
package org.pdtoolkit.pdapi.http.store;
