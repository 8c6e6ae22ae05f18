package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option of the commands that copy a data directory, to copy one that is refused. */
final class DamageOption {
    @Option(
            names = "--allow-damaged",
            description =
                    "Copy a data directory that 'storage verify' refuses, if all its records are"
                            + " readable. The copy has the same damage.")
    private boolean allowed;

    SourceDirectory open(Path directory, SourceKey key) throws IOException {
        return allowed
                ? SourceDirectory.openUnchecked(directory, key::of)
                : SourceDirectory.open(directory, key);
    }
}
