/**
 * Resource groups: rate limits in request units (RU), and the token buckets through which TiDB
 * servers share them.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.resource.ResourceGroups}. The token algorithm is in
 * {@link org.pdtoolkit.cluster.resource.GroupTokens}.
 */
package org.pdtoolkit.cluster.resource;
