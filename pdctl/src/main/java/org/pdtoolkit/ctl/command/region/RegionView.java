package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** Shows regions as a table with one row per region. */
final class RegionView {
    private RegionView() {}

    /**
     * Creates the view.
     *
     * @param body PD's response, which is one region or a list of regions
     */
    static View of(String body) {
        return new TabularResponse(body + "\n", RegionView::columns);
    }

    private static Table columns(Object tree) {
        List<?> regions =
                Json.field(tree, "regions") == null ? List.of(tree) : Json.list(tree, "regions");
        List<List<String>> rows = new ArrayList<>();
        for (Object region : regions) {
            Object epoch = Json.field(region, "epoch");
            rows.add(
                    List.of(
                            Json.text(region, "id"),
                            key(region, "start_key", "(start)"),
                            key(region, "end_key", "(end)"),
                            RegionText.peers(region),
                            Json.text(region, "approximate_size") + " MiB",
                            Json.text(epoch, "version") + "." + Json.text(epoch, "conf_ver")));
        }
        return new Table(List.of("ID", "START", "END", "STORES (*=LEADER)", "SIZE", "EPOCH"), rows);
    }

    private static String key(Object region, String name, String none) {
        String text = Json.text(region, name);
        return text.isEmpty() ? none : KeyLabel.of(text);
    }
}
