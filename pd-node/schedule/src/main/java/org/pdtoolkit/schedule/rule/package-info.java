/**
 * Placement rules, region label rules, and the fit of a region's peers to its placement rules.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.rule.RuleSet} and {@link
 * org.pdtoolkit.schedule.rule.RegionFit}. May import {@code region}, {@code option} and {@code
 * store}.
 */
package org.pdtoolkit.schedule.rule;
