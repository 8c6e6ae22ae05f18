package org.pdtoolkit.schedule.recovery;

/** Thrown when the recovery cannot continue. The message is shown to the user. */
final class RecoveryFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    RecoveryFailure(String message) {
        super(message);
    }
}
