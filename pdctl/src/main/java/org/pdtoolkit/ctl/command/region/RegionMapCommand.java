package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.HealthNotes;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.RegionSummary;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.TableRanges;

/** {@code region map}: draws a heat map of the key space. */
final class RegionMapCommand {
    private static final String BY = "--by";
    private static final List<String> SUBJECTS = List.of("store", "size", "heat");

    private RegionMapCommand() {}

    static CommandNode node() {
        return TableOption.addTo(
                        CommandNode.command(
                                        "map",
                                        "Draws a heat map of the key space.",
                                        RegionMapCommand::run)
                                .readsBundle()
                                .schema(Slices.Slice[].class))
                .option(BY, "WHAT", "store (default), size or heat", SUBJECTS)
                .about(
                        "By store: each row is a store and each column a slice of the"
                                + " key space; brighter means that the store has more of the"
                                + " slice's leaders. By size or heat: the regions are drawn in key"
                                + " order; brighter means larger, or more reads and writes.")
                .example("pdctl region map", "pdctl region map --by heat");
    }

    private static void run(Invocation call) {
        String by = call.option(BY) == null ? SUBJECTS.get(0) : call.option(BY);
        if (!SUBJECTS.contains(by)) {
            throw CtlException.invalid(
                    by, "value for --by", "store, size or heat", "pdctl region map --by heat");
        }
        TableRanges table = TableOption.read(call);
        List<RegionSummary> regions =
                table == null
                        ? call.withProgress(
                                "reading the regions", () -> RegionSummary.readAll(call.client()))
                        : new ArrayList<>();
        if (table != null) {
            Map<List<Long>, List<Long>> combinations = new HashMap<>();
            table.scan(
                    call.client(), region -> regions.add(RegionSummary.of(region, combinations)));
        }
        call.show(
                by.equals("store")
                        ? new StoreMap(regions, call.names())
                        : new KeySpaceMap(regions, by, call.names()));
        long unreported = regions.stream().filter(region -> region.sizeMib() == 0).count();
        if (unreported > 0) {
            call.note(
                    "the map is incomplete: the PD leader has no heartbeat yet of "
                            + Words.count(unreported, "region"));
        }
        HealthNotes.afterSummary(call);
    }
}
