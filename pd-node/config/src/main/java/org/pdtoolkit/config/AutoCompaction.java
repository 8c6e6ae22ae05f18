package org.pdtoolkit.config;

/**
 * The amount of history that auto-compaction retains.
 *
 * @param mode whether the retention is a duration or a number of revisions
 * @param retention milliseconds or revisions; 0 disables auto-compaction
 */
public record AutoCompaction(Mode mode, long retention) {

    /** The unit of the retention: time or revisions. */
    public enum Mode {
        PERIODIC,
        REVISION
    }

    /** Parses values that {@link #parse} has already validated. */
    static AutoCompaction of(String mode, String retention) {
        try {
            return parse(mode, retention);
        } catch (ConfigValueException e) {
            throw new IllegalStateException("the auto-compaction options were not validated", e);
        }
    }

    /**
     * Parses a number of revisions. Like etcd, also accepts a duration and uses its nanoseconds as
     * the number.
     */
    private static long revisions(String retention) throws ConfigValueException {
        try {
            return ConfigDuration.isWholeNumber(retention)
                    ? Long.parseLong(retention)
                    : Math.multiplyExact(ConfigDuration.parseMillis(retention), 1_000_000L);
        } catch (ConfigValueException | ArithmeticException e) {
            throw new ConfigValueException(
                    "error parsing CompactionRetention: expected a number of revisions, got \""
                            + retention
                            + "\"");
        }
    }

    /**
     * Parses the mode and the retention. In periodic mode, a number without a unit means hours. The
     * error messages are etcd's, because etcd's tests compare them.
     */
    static AutoCompaction parse(String mode, String retention) throws ConfigValueException {
        switch (mode) {
            case "periodic":
                try {
                    boolean bare = ConfigDuration.isWholeNumber(retention);
                    return new AutoCompaction(
                            Mode.PERIODIC,
                            ConfigDuration.parseMillis(bare ? retention + "h" : retention));
                } catch (ConfigValueException e) {
                    throw new ConfigValueException(
                            "error parsing CompactionRetention: " + e.getMessage());
                }
            case "revision":
                return new AutoCompaction(Mode.REVISION, revisions(retention));
            default:
                throw new ConfigValueException(
                        "unknown auto-compaction-mode \""
                                + mode
                                + "\", expected periodic or revision");
        }
    }
}
