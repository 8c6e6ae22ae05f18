package org.pdtoolkit.tools.storage;

import java.util.Optional;
import picocli.CommandLine.Option;

/** A subcommand that can run for a long time and therefore reports progress. */
public abstract class ProgressCommand extends OfflineCommand {
    @Option(
            names = "--progress",
            description = "Print progress every second, even if standard error is not a terminal.")
    private boolean progress;

    public Progress progress() {
        return new Progress(streams().err(), name(), progress);
    }

    /** Prints a note about damaged region records that were skipped, if any. */
    void reportRegionDamage(Optional<String> damage) {
        damage.ifPresent(text -> streams().err().println("note: " + text));
    }
}
