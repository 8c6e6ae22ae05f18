/**
 * Support for maintenance and restore tools: maintenance tasks, restore markers, and raising the
 * allocators after a restore.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.maintenance.MaintenanceTasks}.
 */
package org.pdtoolkit.cluster.maintenance;
