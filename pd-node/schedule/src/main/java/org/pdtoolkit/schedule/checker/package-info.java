/**
 * Checkers scan all regions continuously and create operators to repair replicas, split regions at
 * rule and label boundaries, and merge small regions.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.checker.CheckerController}, which checks one region,
 * then read {@link org.pdtoolkit.schedule.checker.Patrol}, which decides when each region is
 * checked. This package may import {@code operator} and the packages that {@code operator} may
 * import.
 */
package org.pdtoolkit.schedule.checker;
