/**
 * Dry runs of administrative requests: the real validation runs, nothing is stored, and the effect
 * is reported. Start with {@link org.pdtoolkit.cluster.dryrun.DryRun}.
 */
package org.pdtoolkit.cluster.dryrun;
