package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.Completion;
import org.pdtoolkit.ctl.command.HelpPage;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Checks that nearly every argument and flag value has completion candidates. */
class CompletionSlotsTest {
    private static final double FILLED_LEAST = 0.95;

    private final List<String> empty = new ArrayList<>();
    private int slots;

    @Test
    void tabHasAValueForNearlyEverySlot() {
        CommandSpec root = CommandTree.all();
        visit(root);
        for (OptionSpec option : HelpPage.globalFlags(root)) {
            visit(root, option);
        }

        String result = empty.size() + " of " + slots + " are empty: " + empty;
        assertTrue(empty.size() <= (1 - FILLED_LEAST) * slots, result);
    }

    private void visit(CommandSpec spec) {
        List<String> before = new ArrayList<>(List.of(HelpPage.path(spec).split(" ")));
        before.remove("");
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            check(before, HelpPage.path(spec) + " " + positional.paramLabel());
            before.add("1");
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
        slots++;
        if (Completion.of(before, "", live -> List.of(live.toString())).isEmpty()) {
            empty.add(slot);
        }
    }
}
