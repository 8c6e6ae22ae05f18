package org.pdtoolkit.tools.storage;

import picocli.CommandLine.Option;

/** The {@code --format} flag, which selects a command's output format. */
public final class FormatOption {
    /** The values of {@code --format}. */
    enum Format {
        text,
        json
    }

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            defaultValue = "text",
            description = "Output format: text or json. Default: text.")
    private Format format;

    public boolean json() {
        return format == Format.json;
    }
}
