package org.pdtoolkit.ctl.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jline.reader.LineReader;
import org.jline.reader.impl.DefaultHighlighter;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.pdtoolkit.ctl.command.Completion;

/** Highlights commands, flags and an unknown command name in the line being edited. */
final class ShellHighlighter extends DefaultHighlighter {
    private static final AttributedStyle COMMAND = AttributedStyle.BOLD;
    private static final AttributedStyle FLAG =
            AttributedStyle.DEFAULT.foreground(AttributedStyle.CYAN);
    private static final AttributedStyle WRONG =
            AttributedStyle.DEFAULT.foreground(AttributedStyle.RED);

    private final boolean colours;
    private final Map<String, String> aliases;

    ShellHighlighter(boolean colours, Map<String, String> aliases) {
        this.colours = colours;
        this.aliases = aliases;
    }

    @Override
    public AttributedString highlight(LineReader reader, String line) {
        reader.setTailTip("");
        // Turn off the argument hint while completion candidates are displayed. After a space,
        // JLine would erase the candidates to show the hint.
        boolean listed = line.equals(reader.getVariable(ShellCompleter.SHOWN_FOR));
        reader.setAutosuggestion(
                listed ? LineReader.SuggestionType.NONE : LineReader.SuggestionType.TAIL_TIP);
        if (line.isEmpty()) {
            reader.setVariable(ShellCompleter.SHOWN_FOR, null);
        }
        if (!colours || line.indexOf('\n') >= 0) {
            return new AttributedString(line);
        }
        AttributedStringBuilder text = new AttributedStringBuilder();
        List<String> before = new ArrayList<>();
        boolean inCommand = true;
        for (int from = 0, until; from < line.length(); from = until) {
            boolean blank = line.charAt(from) == ' ';
            until = from;
            while (until < line.length() && (line.charAt(until) == ' ') == blank) {
                until++;
            }
            String word = line.substring(from, until);
            if (blank) {
                text.append(word);
                continue;
            }
            if (before.isEmpty() && word.equals("pdctl")) {
                text.append(word, COMMAND);
                continue;
            }
            boolean flag = word.startsWith("-");
            inCommand = inCommand && !flag && Completion.isCommand(aliases, before, word);
            boolean wrong = before.isEmpty() && !flag && !inCommand && until < line.length();
            text.append(
                    word,
                    flag ? FLAG : inCommand ? COMMAND : wrong ? WRONG : AttributedStyle.DEFAULT);
            before.add(word);
        }
        if (line.endsWith(" ") && !before.isEmpty()) {
            // Show the remaining arguments as a hint after the cursor.
            reader.setTailTip(Completion.hint(aliases, before));
        }
        return text.toAttributedString();
    }
}
