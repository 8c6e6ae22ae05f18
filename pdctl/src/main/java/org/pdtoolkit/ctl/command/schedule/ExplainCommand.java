package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ExplanationView;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.model.Explanation;
import org.pdtoolkit.ctl.model.SchedulingPause;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.schedule.region.KeySpan;

/** {@code explain}: shows the reasons for PD's scheduling decisions. */
public final class ExplainCommand {

    private static final int NOTES_MAX = 10;

    private ExplainCommand() {}

    public static CommandNode node() {
        CommandNode group =
                CommandNode.group(
                                "explain",
                                "Explains who leads, and how a region or store is scheduled.")
                        .about("Regions and stores need pd-node; pd-server does not explain them.");
        group.subcommand(
                        "region",
                        "Shows each checker's decision for a region.",
                        call -> explain(call, "region"))
                .needsCluster()
                .schema(SchedulingApi.Finding[].class)
                .argument("ID", "the region id")
                .example("pdctl explain region 2");
        group.subcommand(
                        "store",
                        "Shows whether leaders and peers can move to or from a store.",
                        call -> explain(call, "store"))
                .readsBundle()
                .schema(SchedulingApi.Finding[].class)
                .about(
                        "For an Offline store, also shows what is left to drain and why it does not"
                                + " move.")
                .argument("ID", "the store id", CompletionSource.STORES)
                .example("pdctl explain store 1");
        return group;
    }

    private static void explain(Invocation call, String what) {
        String id = Ids.decimal(call.argument(0), what + " id", "pdctl explain " + what + " 2");
        call.show(
                ExplanationView.of(
                        ApiCommands.getPdNodeOnly(
                                call, "explanations", Explanation.route(what, id))));
        KeySpan keys = what.equals("region") ? call.names().keysOfRegion(id) : null;
        if (keys != null) {
            call.note(
                    "region "
                            + id
                            + " has the keys from "
                            + RegionText.start(keys, call.names())
                            + " to "
                            + RegionText.end(keys, call.names()));
        }
        noteTemporary(call);
    }

    /** Notes the temporary values and pauses, which apply to every store and region. */
    private static void noteTemporary(Invocation call) {
        TemporarySettings temporary = TemporarySettings.read(call.client());
        List<String> notes = new ArrayList<>();
        temporary.entries().forEach(entry -> notes.add(entry.describe()));
        SchedulingPause.read(call.client()).stream()
                .filter(pause -> !pause.permanent())
                .forEach(pause -> notes.add(pause.describe()));
        notes.stream().limit(NOTES_MAX).forEach(call::note);
        if (notes.size() > NOTES_MAX) {
            call.note(
                    "'pdctl config show temporary' lists " + (notes.size() - NOTES_MAX) + " more");
        }
        if (temporary.failure() != null) {
            call.note("not checked: " + temporary.failure().getMessage());
        }
    }
}
