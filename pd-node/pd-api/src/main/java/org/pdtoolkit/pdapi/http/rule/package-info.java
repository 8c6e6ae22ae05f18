/**
 * HTTP endpoints for placement rules, region labels and affinity groups.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.rule.RuleEndpoints}. The logic is in {@code
 * org.pdtoolkit.cluster.rule}.
 */
package org.pdtoolkit.pdapi.http.rule;
