package org.pdtoolkit.config;

/**
 * What auto-compaction keeps.
 *
 * @param mode what is counted
 * @param retention milliseconds or revisions; 0 means that nothing is compacted
 */
public record AutoCompaction(Mode mode, long retention) {

    /** What the retention counts. */
    public enum Mode {
        PERIODIC,
        REVISION
    }

    /** Values that have passed {@link #parse}. */
    static AutoCompaction of(String mode, String retention) {
        try {
            return parse(mode, retention);
        } catch (ConfigValueException e) {
            throw new IllegalStateException("unchecked auto-compaction", e);
        }
    }

    /** As in etcd a duration counts, too: as so many revisions as it has nanoseconds. */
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

    /** Texts as in etcd, whose tests compare them. A bare number of a period counts hours. */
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
