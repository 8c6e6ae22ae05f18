package org.pdtoolkit.pdapi.http;

import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;

/** Maps a rejected scheduler request to PD's error message and HTTP status. */
public final class SchedulerErrors {
    private SchedulerErrors() {}

    public static String message(SchedulerRequestException refused) {
        String name =
                switch (refused.problem()) {
                    case EXISTS -> "[PD:scheduler:ErrSchedulerExisted]";
                    case NOT_FOUND -> "[PD:scheduler:ErrSchedulerNotFound]";
                    case NOT_LISTED -> "[PD:scheduler:ErrScheduleConfigNotExist]";
                    case STORE_NOT_FOUND -> "[PD:core:ErrStoreNotFound]";
                    case WRONG_CONFIG -> "[PD:scheduler:ErrSchedulerConfig]";
                    case NO_ID -> "[PD:typeutil:ErrBytesToUint64]";
                    case INVALID, WRONG_TYPE, FIXED, NOT_CONFIGURABLE -> "";
                };
        return name + refused.getMessage();
    }

    /**
     * Returns the HTTP status for a rejected request to an existing scheduler. Not used for {@code
     * POST /schedulers}, which always fails with 400.
     */
    static int status(SchedulerRequestException refused) {
        return switch (refused.problem()) {
            case NOT_FOUND, NOT_LISTED -> 404;
            case STORE_NOT_FOUND, WRONG_TYPE, FIXED -> 500;
            case EXISTS, WRONG_CONFIG, INVALID, NO_ID -> 400;
            case NOT_CONFIGURABLE -> 200;
        };
    }
}
