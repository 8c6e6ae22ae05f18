package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.client.CtlException;

/** The names of doctor's checks, and the flags that select among them. */
final class CheckSelection {
    static final String CHECK = "--check";
    private static final String SKIP = "--skip";

    /** The checks that need the store list, and so a PD leader. */
    static final List<String> OF_DATA =
            names(
                    "stores regions replicas holes ids tolerance labels space tiflash scale-in"
                            + " sites evictions scheduling scale-out merges gc recovery");

    static final List<String> ALL =
            Stream.concat(
                            names(
                                    "histories ports quorum members priorities versions"
                                            + " certificates metrics disk swap heap pauses"
                                            + " clock timestamps data-dir quota alarms urls"
                                            + " maintenance records errors log")
                                    .stream(),
                            OF_DATA.stream())
                    .toList();

    private CheckSelection() {}

    private static List<String> names(String words) {
        return List.of(words.split(" ", -1));
    }

    static CommandNode addTo(CommandNode command) {
        return command.option(CHECK, "LIST", "report only these checks", ALL)
                .option(SKIP, "LIST", "leave out these checks", ALL);
    }

    /**
     * Returns the selected checks. Sends no request.
     *
     * @throws CtlException if a name is unknown, or no check remains
     */
    static List<String> read(Invocation call) {
        List<String> selected = new ArrayList<>(ALL);
        if (!call.options(CHECK).isEmpty()) {
            selected.retainAll(given(call, CHECK));
        }
        selected.removeAll(given(call, SKIP));
        if (selected.isEmpty()) {
            throw CtlException.usage(
                    SKIP + " leaves no check to run", "remove a name from " + SKIP);
        }
        return selected;
    }

    private static Set<String> given(Invocation call, String flag) {
        Set<String> names = ListOptions.values(call, flag);
        for (String name : names) {
            if (!ALL.contains(name)) {
                String nearest = ClosestMatch.to(name, ALL);
                throw CtlException.usage(
                        "unknown check '" + name + "' in " + flag,
                        nearest.isEmpty()
                                ? "the checks are " + String.join(", ", ALL)
                                : "did you mean '" + nearest + "'?");
            }
        }
        return names;
    }
}
