package org.pdtoolkit.config;

import java.util.List;

/** The result of loading the configuration: either start a node, or print a message and exit. */
public sealed interface LoadResult {

    /** The exit code after help, version or a successful configuration check. */
    int EXIT_OK = 0;

    /** The exit code for an invalid configuration. */
    int EXIT_USAGE = 2;

    /** The exit code for a valid configuration that uses an unsupported feature. */
    int EXIT_NOT_SUPPORTED_YET = 10;

    /** The beginning of the message after a failed start. */
    String NOT_STARTED = "pd-node: not started";

    /**
     * The node should start.
     *
     * @param config the configuration, validated as far as possible without opening the data
     *     directory
     * @param warnings messages to log once logging is initialized
     */
    record Start(NodeConfig config, List<String> warnings) implements LoadResult {
        public Start {
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * The process should print a message and exit.
     *
     * @param code the exit code
     * @param stdoutText the standard output, either empty or ending in a newline
     * @param stderrText the standard error output, either empty or ending in a newline
     */
    record Exit(int code, String stdoutText, String stderrText) implements LoadResult {
        /** Returns whether a node was to start, unlike after {@code --config-check}. */
        public boolean refusesStart() {
            return stderrText.startsWith(NOT_STARTED);
        }

        /** Returns the problems, without the lines around them. */
        public List<String> problems() {
            return stderrText
                    .lines()
                    .filter(line -> line.startsWith(" "))
                    .map(String::strip)
                    .toList();
        }
    }
}
