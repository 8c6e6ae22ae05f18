package org.pdtoolkit.tools.storage;

import java.util.Optional;
import picocli.CommandLine.Option;

/** A command that may take long. */
public abstract class LongCommand extends DirectoryCommand {
    @Option(
            names = "--progress",
            description =
                    "Tell once a second how far it is, also where standard error is no terminal.")
    private boolean progress;

    public Progress progress() {
        return new Progress(streams().err(), name(), progress);
    }

    /** Says what reading has dropped of the regions. */
    void tell(Optional<String> damage) {
        damage.ifPresent(text -> streams().err().println("note: " + text));
    }
}
