package org.pdtoolkit.tools.storage;

import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The {@code --option} flag, whose values are passed to the backend of a new data directory. */
public final class BackendOptions {
    @Option(
            names = "--option",
            paramLabel = "KEY=VALUE",
            description =
                    "Option for the backend while it builds the new directory, for"
                            + " example segment-bytes=16777216. May be repeated.")
    private Map<String, String> values = new TreeMap<>();

    public Map<String, String> values() {
        return values;
    }
}
