/**
 * Resource groups: how much work their users may ask of the stores, and the tokens by which TiDB
 * servers share it.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.resource.ResourceGroups}; how tokens are given out
 * is in {@link org.pdtoolkit.server.pd.resource.GroupTokens}, which is pure. The nouns of gRPC and
 * HTTP use this package; it knows none of them.
 */
package org.pdtoolkit.cluster.resource;
