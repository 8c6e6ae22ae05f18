package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Arguments of a word that has further words below it. The parser would want them also when one of
 * those words follows, so they are optional to it and looked at here.
 */
public final class Arguments {
    private Arguments() {}

    /**
     * @param example a command line that is right
     * @param labels the arguments there have to be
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
