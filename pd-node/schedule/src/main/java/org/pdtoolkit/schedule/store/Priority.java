package org.pdtoolkit.schedule.store;

/**
 * The priority of an operator. A higher-priority operator replaces a lower-priority one and
 * bypasses more limits.
 */
public enum Priority {
    LOW,
    MEDIUM,
    HIGH,
    URGENT
}
