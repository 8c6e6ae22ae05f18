package org.pdtoolkit.ctl.shell;

import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;
import org.pdtoolkit.ctl.cli.Words;
import org.pdtoolkit.ctl.client.CtlException;

/** Cuts a line for JLine the way {@link Words} cuts it for commands. */
final class ShellParser extends DefaultParser {
    @Override
    public ParsedLine parse(String text, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE) {
            List<String> lines = Words.lines(text);
            try {
                Words.split(lines.get(lines.size() - 1));
            } catch (CtlException e) {
                // A quote is open, or the line ends in a backslash: there is more to come.
                throw new EOFError(-1, -1, e.getMessage());
            }
        }
        return super.parse(text, cursor, context);
    }
}
