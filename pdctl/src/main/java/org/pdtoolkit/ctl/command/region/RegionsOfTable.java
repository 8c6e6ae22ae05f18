package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.region.Region;

/** The lists of the subcommands with {@code --table}. They have the form of PD's responses. */
record RegionsOfTable(Invocation call, TableRanges table) {
    /** Returns {@code null} if the flag was not given. */
    static RegionsOfTable read(Invocation call) {
        TableRanges table = TableOption.read(call);
        return table == null ? null : new RegionsOfTable(call, table);
    }

    void showPages() {
        RegionView view = RegionView.of(call, null);
        eachPage(page -> {
            if (!page.isEmpty()) {
                view.show(call, json(page));
            }
        });
    }

    /** Shows the table's part of one of PD's lists. */
    void showPartOf(Route<?> path, Predicate<Region> wanted) {
        Map<Long, RegionLists.Listed> regions = new LinkedHashMap<>();
        lists().read(
                        path,
                        wanted.and(this::overlaps),
                        listed -> regions.put(listed.region().id(), listed));
        RegionCommand.showList(call, json(regions.values()), null);
    }

    /** Shows a top list, which PD computes only for the whole cluster. */
    void showTop(RegionOrder order, long limit) {
        if (order == null) {
            throw CtlException.usage(
                    "--table cannot sort by queries, which PD's region list lacks",
                    "sort by bytes, or use 'pdctl hot read --table' or 'pdctl hot write --table'");
        }
        List<RegionLists.Listed> best = new ArrayList<>();
        eachPage(page -> {
            best.addAll(page);
            best.sort(
                    Comparator.comparing(
                            RegionLists.Listed::region,
                            Comparator.comparingLong(order.measure::of).reversed()));
            best.subList((int) Math.min(limit, best.size()), best.size()).clear();
        });
        RegionCommand.showList(call, json(best), order);
    }

    private static Body json(Collection<RegionLists.Listed> regions) {
        return Body.of(RegionLists.json(regions.stream().map(RegionLists.Listed::json).toList()));
    }

    private boolean overlaps(Region region) {
        return table.overlaps(region.span());
    }

    private RegionLists lists() {
        return new RegionLists(call.client(), call.flag("--no-forward"));
    }

    private void eachPage(Consumer<List<RegionLists.Listed>> action) {
        lists().pages(
                        table.spans(),
                        this::overlaps,
                        (page, examined) -> {
                            action.accept(page);
                            return true;
                        });
    }
}
