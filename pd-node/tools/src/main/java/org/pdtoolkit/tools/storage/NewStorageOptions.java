package org.pdtoolkit.tools.storage;

import org.pdtoolkit.member.disk.StorageChoice;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The backend options of a command that creates a data directory. */
final class NewStorageOptions {
    @Option(
            names = "--to",
            paramLabel = "BACKEND",
            required = true,
            description = "Backend of the new data directory: file or h2.")
    private String backend;

    @Mixin private BackendOptions options;

    String backend() {
        return backend;
    }

    StorageChoice choice() {
        return new StorageChoice(backend, options.values());
    }
}
