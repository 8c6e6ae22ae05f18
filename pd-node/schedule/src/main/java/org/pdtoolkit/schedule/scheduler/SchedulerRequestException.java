package org.pdtoolkit.schedule.scheduler;

import java.util.Objects;

/** Thrown when a scheduler request is rejected. The request has changed nothing. */
public final class SchedulerRequestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * The kind of error, which determines the response. The fixed messages are the same as PD's.
     */
    public enum Problem {
        /** A scheduler with that name is already running. */
        EXISTS("scheduler existed"),
        /** No scheduler with that name is running. */
        NOT_FOUND("scheduler not found"),
        /** The store or job is not in the scheduler's configuration. */
        NOT_LISTED("the config does not exist"),
        STORE_NOT_FOUND(""),
        /** A value is invalid. */
        INVALID(""),
        /** A value has the wrong type. */
        WRONG_TYPE(""),
        /** A string is not a valid store id. */
        NO_ID("invalid data, must 8 bytes, but %d"),
        /** A setting is missing or conflicts with another. The message names the setting. */
        WRONG_CONFIG(""),
        /** The value cannot be changed while the scheduler is running. */
        FIXED(""),
        /** The scheduler has no configurable settings. */
        NOT_CONFIGURABLE("not implements");

        private final String text;

        Problem(String text) {
            this.text = text;
        }
    }

    private final Problem problem;

    SchedulerRequestException(Problem problem) {
        this(problem, problem.text);
    }

    SchedulerRequestException(Problem problem, String text) {
        super(text);
        this.problem = Objects.requireNonNull(problem, "problem");
    }

    static SchedulerRequestException invalid(String text) {
        return new SchedulerRequestException(Problem.INVALID, text);
    }

    static SchedulerRequestException wrongConfig(String what) {
        return new SchedulerRequestException(
                Problem.WRONG_CONFIG, "wrong scheduler config " + what);
    }

    /**
     * Returns the error that Go's JSON decoder reports for a type mismatch.
     *
     * @param field the Go struct and field name
     * @param type the expected Go type
     */
    static SchedulerRequestException wrongType(Object value, String field, String type) {
        return new SchedulerRequestException(
                Problem.WRONG_TYPE,
                "json: cannot unmarshal "
                        + ConfigValues.jsonType(value)
                        + " into Go struct field "
                        + field
                        + " of type "
                        + type);
    }

    static SchedulerRequestException unknownStore(long id) {
        return new SchedulerRequestException(
                Problem.STORE_NOT_FOUND, "store " + Long.toUnsignedString(id) + " not found");
    }

    public Problem problem() {
        return problem;
    }
}
