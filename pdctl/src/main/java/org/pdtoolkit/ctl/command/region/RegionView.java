package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.region.Region;

/** Shows regions as a table with one row per region. */
final class RegionView {
    private RegionView() {}

    /**
     * Creates the view.
     *
     * @param body PD's response, which is one region or a list of regions
     */
    static View of(String body, TableNames names) {
        return new TabularResponse(body + "\n", tree -> columns(body, names));
    }

    private static Table columns(String body, TableNames names) {
        List<List<String>> rows = new ArrayList<>();
        for (Region region : RegionScan.list(body)) {
            rows.add(
                    List.of(
                            Long.toUnsignedString(region.id()),
                            RegionText.start(region.span(), names),
                            RegionText.end(region.span(), names),
                            RegionText.peers(region),
                            region.flow().sizeMib() + " MiB",
                            region.epoch().version() + "." + region.epoch().confVer()));
        }
        return new Table(List.of("ID", "START", "END", "STORES (*=LEADER)", "SIZE", "EPOCH"), rows);
    }
}
