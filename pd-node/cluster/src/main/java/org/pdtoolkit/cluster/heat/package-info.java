/**
 * Records the load by key range in the member's history, and reads it back for heat maps.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.heat.HeatRecorder}.
 */
package org.pdtoolkit.cluster.heat;
