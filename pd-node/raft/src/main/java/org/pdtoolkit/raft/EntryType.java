package org.pdtoolkit.raft;

/** The type of a log entry. The ordinal is the value on the wire and on disk. */
public enum EntryType {
    /** Opaque data. */
    NORMAL,
    /** A single membership change in the V1 format. */
    CONF_CHANGE,
    /** A membership change in the V2 format. Empty data means leaving a joint configuration. */
    CONF_CHANGE_V2
}
