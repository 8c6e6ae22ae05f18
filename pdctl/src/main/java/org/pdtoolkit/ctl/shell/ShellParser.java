package org.pdtoolkit.ctl.shell;

import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.CtlException;

/** Makes JLine use the quoting rules of {@link ShellWords} to decide whether a line is complete. */
final class ShellParser extends DefaultParser {
    /** Also makes JLine escape these characters in a name that it completes. */
    @Override
    public boolean isDelimiterChar(CharSequence buffer, int index) {
        char c = buffer.charAt(index);
        return c == '|' || c == '>' || super.isDelimiterChar(buffer, index);
    }

    @Override
    public ParsedLine parse(String text, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE) {
            List<String> lines = ShellWords.lines(text);
            try {
                ShellWords.split(lines.getLast());
            } catch (CtlException e) {
                // The line has an open quote or ends in a backslash, so read a continuation line.
                throw new EOFError(-1, -1, e.getMessage());
            }
        }
        return super.parse(text, cursor, context);
    }
}
