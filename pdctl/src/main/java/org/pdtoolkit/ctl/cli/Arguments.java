package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Checks the required arguments of a command that also has subcommands. The parser must treat these
 * arguments as optional, or it would demand them before a subcommand too.
 */
public final class Arguments {
    private Arguments() {}

    /**
     * Throws a usage error if an argument is missing.
     *
     * @param example a valid command line, shown as the hint
     * @param labels the names of the required arguments
     */
    public static void require(Invocation call, String example, String... labels) {
        int given = call.arguments().size();
        if (given < labels.length) {
            throw CtlException.usage(
                    String.join(" and ", List.of(labels).subList(given, labels.length))
                            + " missing",
                    "for example: " + example);
        }
    }
}
