package org.pdtoolkit.schedule.cluster;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps the PD leader running after unexpected exceptions in scheduling and after finding stored
 * records that cannot be parsed. Stepping down would not help, because the next leader would get
 * the same input and fail too. An instance lives only while this member remains PD leader.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Failures {
    /** Logs and counts failures. */
    public interface Listener {
        /**
         * Called for an exception that was caught.
         *
         * @param source the component that failed; one of a small fixed set of names
         */
        void onFailure(String source, Throwable cause);

        /**
         * Called when a stored record is first found to be invalid. Called again for the same
         * record only if the reason changes.
         */
        default void onInvalidRecord(InvalidRecord record) {}

        /** Called when a stored record that was invalid has been overwritten or deleted. */
        default void onCorrected(InvalidRecord record) {}
    }

    /**
     * A stored record that could not be parsed and was skipped, in whole or in part.
     *
     * @param path the record's key, relative to {@code /pd/<cluster id>/}
     * @param blocksScheduling whether checkers and schedulers must stop, because they could do harm
     *     without the record
     */
    public record InvalidRecord(String path, String reason, boolean blocksScheduling) {}

    /** The default listener rethrows, so that tests and simulations see every bug. */
    private Listener listener =
            (source, cause) -> {
                if (cause instanceof Error error) {
                    throw error;
                }
                throw (RuntimeException) cause;
            };

    private final SortedMap<String, InvalidRecord> invalid = new TreeMap<>();
    private int blocking;

    public void listener(Listener changed) {
        listener = changed;
    }

    /**
     * Runs a task, and reports its exceptions to the listener instead of the caller.
     *
     * @return false if the task failed
     */
    public boolean contain(String source, Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | StackOverflowError e) {
            report(source, e);
            return false;
        }
    }

    /** Reports an unchecked exception that the caller has caught. */
    public void report(String source, Throwable cause) {
        listener.onFailure(source, cause);
    }

    /** Marks a record as invalid until it is overwritten or deleted. Scheduling continues. */
    public void invalidRecord(String path, String reason) {
        add(new InvalidRecord(path, reason, false));
    }

    /**
     * Runs the parser of the stored record at {@code path}, and marks the record as invalid if the
     * parser throws.
     */
    public void parse(String path, Runnable parser) {
        try {
            parser.run();
        } catch (IllegalArgumentException e) {
            invalidRecord(path, e.getMessage());
        }
    }

    /**
     * Like {@link #invalidRecord}, but also stops checkers and schedulers until the record is
     * fixed.
     */
    public void blockingRecord(String path, String reason) {
        add(new InvalidRecord(path, reason, true));
    }

    private void add(InvalidRecord record) {
        InvalidRecord before = invalid.get(record.path());
        if (record.equals(before)
                || (before != null && before.blocksScheduling() && !record.blocksScheduling())) {
            return;
        }
        corrected(record.path());
        invalid.put(record.path(), record);
        blocking += record.blocksScheduling() ? 1 : 0;
        listener.onInvalidRecord(record);
    }

    /**
     * Clears the invalid status of a stored record, after the record was overwritten or deleted.
     */
    public void corrected(String path) {
        InvalidRecord before = invalid.remove(path);
        if (before != null) {
            blocking -= before.blocksScheduling() ? 1 : 0;
            listener.onCorrected(before);
        }
    }

    public boolean isInvalid(String path) {
        return invalid.containsKey(path);
    }

    /** Returns the invalid records, ordered by path. */
    public Collection<InvalidRecord> invalidRecords() {
        return List.copyOf(invalid.values());
    }

    /** Returns whether an invalid record keeps checkers and schedulers from running. */
    public boolean blocksScheduling() {
        return blocking > 0;
    }
}
