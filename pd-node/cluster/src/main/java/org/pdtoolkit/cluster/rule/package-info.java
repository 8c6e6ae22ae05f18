/**
 * Persists and changes placement rules, region label rules and affinity groups.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.rule.RuleRequests}, which validates changes, and
 * {@link org.pdtoolkit.cluster.rule.RuleRecords}, which loads and writes the stored records. Labels
 * and affinity groups follow the same pattern.
 */
package org.pdtoolkit.cluster.rule;
