package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A subcommand that can run for a long time and therefore reports progress. */
public abstract class ProgressCommand extends OfflineCommand {
    @Option(
            names = "--progress",
            description = "Print progress every second, even if standard error is not a terminal.")
    private boolean alwaysShown;

    @Override
    public final Integer call() throws Exception {
        prepare();
        try (Progress progress = new Progress(streams().err(), name(), alwaysShown)) {
            return call(progress);
        }
    }

    /** Checks options and reads what the user has to type, before any progress is printed. */
    void prepare() throws IOException {
        // Most subcommands ask for nothing.
    }

    /** Runs the subcommand, and returns its exit code. */
    protected abstract int call(Progress progress) throws IOException, InterruptedException;

    /** Prints a note about damaged region records that were skipped, if any. */
    void reportRegionDamage(Optional<String> damage) {
        damage.ifPresent(text -> streams().err().println("note: " + text));
    }
}
