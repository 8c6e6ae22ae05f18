package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.Completion;
import org.pdtoolkit.ctl.command.HelpPage;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Checks that every argument and flag value has completion candidates, or is listed here. */
class CompletionSlotsTest {
    private static final List<String> WITHOUT_VALUES =
            List.of(
                    "member update --peer-urls",
                    "config affinity show --table-id",
                    "config affinity show --partition-id",
                    "config affinity delete --table-id",
                    "config affinity delete --partition-id",
                    "config affinity update --table-id",
                    "config affinity update --partition-id",
                    "unsafe delete-record PATH",
                    "events --region",
                    "audit show NUMBER",
                    "audit undo NUMBER",
                    "recover --rejoin",
                    "recover --initial-cluster",
                    "migrate check --pd-version",
                    "schema COMMAND");

    private final List<String> empty = new ArrayList<>();

    @Test
    void tabHasAValueForEverySlot() {
        CommandSpec root = CommandTree.all();
        visit(root);
        for (OptionSpec option : HelpPage.globalFlags(root)) {
            // The columns are those of a command.
            boolean ofList = option.longestName().equals("--columns");
            visit(ofList ? root.subcommands().get("store").getCommandSpec() : root, option);
        }

        assertEquals(
                WITHOUT_VALUES, empty, "give the argument or flag its values in the CommandNode");
    }

    private void visit(CommandSpec spec) {
        List<String> before = new ArrayList<>(List.of(HelpPage.path(spec).split(" ")));
        before.remove("");
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            check(before, HelpPage.path(spec) + " " + positional.paramLabel());
            before.add(positional.paramLabel().equals("KEY") ? "max-replicas" : "1");
        }
        HelpPage.ownFlags(spec).forEach(option -> visit(spec, option));
        HelpPage.children(spec).forEach(this::visit);
    }

    private void visit(CommandSpec spec, OptionSpec option) {
        if (option.arity().max() > 0) {
            List<String> before = new ArrayList<>(List.of(HelpPage.path(spec).split(" ")));
            before.remove("");
            before.add(option.longestName());
            check(before, HelpPage.path(spec) + " " + option.longestName());
        }
    }

    private void check(List<String> before, String slot) {
        if (Completion.of(before, "", live -> List.of(live.toString())).isEmpty()) {
            empty.add(slot);
        }
    }
}
