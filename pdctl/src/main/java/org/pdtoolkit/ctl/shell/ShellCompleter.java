package org.pdtoolkit.ctl.shell;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.command.Completion;
import org.pdtoolkit.ctl.render.SafeText;

/**
 * Supplies JLine with completion candidates from the command tree and the cluster.
 *
 * @param home the user's home directory, for completing file names
 */
record ShellCompleter(
        Map<String, String> aliases, Function<CompletionSource, List<String>> names, String home)
        implements Completer {
    /**
     * The name of a JLine variable. The variable holds the input line whose completion candidates
     * are currently displayed.
     */
    static final String SHOWN_FOR = "pdctl-completions-shown-for";

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        reader.setVariable(SHOWN_FOR, line.line());
        List<String> before = line.words().subList(0, line.wordIndex());
        String begun = line.word().substring(0, line.wordCursor());
        Function<CompletionSource, List<String>> known =
                live ->
                        live == CompletionSource.FILES
                                ? FileNames.of(begun, home).stream()
                                        .filter(SafeText::isPrintable)
                                        .toList()
                                : names.apply(live);
        // List file names without their common directory.
        int folder = begun.lastIndexOf('/') + 1;
        String typed = line.line().substring(0, line.cursor());
        int operator = ShellWords.operator(typed);
        List<Completion.Suggestion> words;
        if (operator < 0) {
            words = Completion.of(aliases, before, begun, known);
        } else if (typed.charAt(operator) == '>') {
            words =
                    known.apply(CompletionSource.FILES).stream()
                            .map(file -> new Completion.Suggestion(file, null))
                            .toList();
        } else {
            // The system's shell would interpret a completed name.
            words = List.of();
        }
        for (Completion.Suggestion word : words) {
            boolean complete = !word.text().endsWith("/") && !word.text().endsWith("=");
            boolean inside = word.text().startsWith(begun.substring(0, folder));
            String shown = inside ? word.text().substring(folder) : word.text();
            candidates.add(
                    new Candidate(word.text(), shown, null, word.summary(), null, null, complete));
        }
    }
}
