package org.pdtoolkit.tools.storage;

/** The exit codes of the offline tools. Scripts depend on the numbers, so they must not change. */
public enum ExitCode {
    OK(0, "Success. For verify, no damage was found."),
    FAILED(1, "An I/O error occurred, permission was denied, or the disk is full or read-only."),
    USAGE(
            2,
            "Invalid arguments, the source is not a data directory, or the target already exists."),
    DAMAGED(
            3,
            "The data directory or input file is damaged. The message gives the"
                    + " location and the next step."),
    IN_USE(4, "A running node or another command has locked the directory."),
    NO_QUORUM(
            5,
            "For repair, the other members are unreachable, have no quorum, or refuse the change.");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    public int number() {
        return number;
    }

    String meaning() {
        return meaning;
    }
}
