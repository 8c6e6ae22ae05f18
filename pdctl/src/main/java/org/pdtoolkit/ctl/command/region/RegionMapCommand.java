package org.pdtoolkit.ctl.command.region;

import java.util.List;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.RegionFacts;

/** {@code region map}: the key space as a picture. */
final class RegionMapCommand {
    private static final String BY = "--by";
    private static final List<String> SUBJECTS = List.of("store", "size", "heat");

    private RegionMapCommand() {}

    static Node node() {
        return Node.command("map", "Draws the key space as a picture.", RegionMapCommand::run)
                .option(BY, "WHAT", "store, size or heat (store)", SUBJECTS)
                .about(
                        "By store: a line for each store; a column is a slice of the key space, and"
                                + " the lighter it is the more of its leaders are there. By size or"
                                + " heat: the regions from the first to the last key, line by line;"
                                + " the lighter the larger, or the more is written and read.")
                .example("pdctl region map", "pdctl region map --by heat");
    }

    private static void run(Invocation call) {
        String by = call.option(BY) == null ? SUBJECTS.get(0) : call.option(BY);
        if (!SUBJECTS.contains(by)) {
            throw CtlException.usage(
                    "'" + by + "' cannot be drawn; expected store, size or heat",
                    "for example: pdctl region map --by heat");
        }
        List<RegionFacts> regions = RegionFacts.readAll(call.client());
        call.show(by.equals("store") ? new StoreMap(regions) : new KeySpaceMap(regions, by));
    }
}
