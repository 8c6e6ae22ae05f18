package org.pdtoolkit.net.work;

/**
 * The state of this process's log, for metrics and {@code pdctl doctor}.
 *
 * @param droppedLines the lines that were not written, including audit records
 * @param droppedAuditRecords the audit records among them
 * @param lastDropMillis the Unix time at which the last line was dropped, or 0
 * @param blockedMillis how long the current write has taken, or 0 if there is none
 */
public record LogHealth(
        long droppedLines, long droppedAuditRecords, long lastDropMillis, long blockedMillis) {
    public static final LogHealth GOOD = new LogHealth(0, 0, 0, 0);

    /** Returns the state of two destinations together. */
    public LogHealth plus(LogHealth other) {
        return new LogHealth(
                droppedLines + other.droppedLines,
                droppedAuditRecords + other.droppedAuditRecords,
                Math.max(lastDropMillis, other.lastDropMillis),
                Math.max(blockedMillis, other.blockedMillis));
    }
}
