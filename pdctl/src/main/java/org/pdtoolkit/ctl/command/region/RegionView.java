package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Body;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.RegionStates;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.Region;

/**
 * Shows regions as a table with one row per region.
 *
 * @param states {@code null} for the table that scripts get, which has only what the regions have
 *     reported
 * @param order the column in place of the epoch; {@code null} for none
 * @param wide whether to add the address of each leader
 */
record RegionView(TableNames names, RegionStates states, RegionOrder order, boolean wide) {
    private static final String STATE = "STATE";
    private static final String EPOCH = "EPOCH";
    private static final String END = "END";

    /** Returns the view for a command without filters. Only people get the states and the order. */
    static RegionView of(Invocation call, RegionOrder order) {
        return call.isTableForPeople() || call.selectsTableColumn()
                ? withStates(call, order, call.selectsTableColumn())
                : new RegionView(call.names(), null, null, false);
    }

    static RegionView withStates(Invocation call, RegionOrder order, boolean wide) {
        RegionStates states = null;
        try {
            states = RegionStates.read(call.failFastClient());
        } catch (CtlException e) {
            Cancellation.check();
            call.note(
                    "the regions may be worse than their last heartbeats show: " + e.getMessage());
        }
        return new RegionView(call.names(), states, order, wide);
    }

    /** Prints a response of PD, which is one region or a list of regions. */
    void show(Invocation call, String body) {
        show(call, Body.of(body), () -> RegionScan.list(body));
    }

    /** Prints a list of regions. */
    void show(Invocation call, Body list) {
        show(call, list, () -> RegionScan.list(list));
    }

    private void show(Invocation call, Body body, Supplier<List<Region>> regions) {
        Received received = new Received(body, () -> fitted(regions.get(), call));
        call.show(
                call.flag(GlobalOptions.NAMES)
                        ? new TabularResponse(received.raw(), tree -> received.table())
                        : received);
    }

    /** A response that is parsed only if the output format needs that, and then only once. */
    private record Received(Body json, Supplier<Table> rows) implements TableView, ResponseView {
        @Override
        public String raw() {
            return json.text() + "\n";
        }

        @Override
        public void printRaw(Console console) {
            if (console.tty().out()) {
                console.data(raw());
            } else {
                json.blocks().forEach(console::write);
                console.data("\n");
            }
        }

        @Override
        public Table table() {
            return rows.get();
        }
    }

    /** What the user has asked for, and any trouble, take the room of other columns. */
    private Table fitted(List<Region> regions, Invocation call) {
        Table table = table(regions, regions.stream().anyMatch(region -> !state(region).isEmpty()));
        if (call.selectsTableColumn()
                || (!table.headings().contains(STATE)
                        && order == null
                        && !RegionListing.hasFlags(call))) {
            return table;
        }
        List<String> optional = new ArrayList<>(List.of(EPOCH, END));
        if (order != null) {
            optional.add(RegionOrder.SIZE.heading);
            optional.remove(order.heading);
        }
        Console console = call.session().console();
        return table.fitting(
                console.tty().columns(), console.paint(), optional.toArray(String[]::new));
    }

    Table table(List<Region> regions, boolean withState) {
        RegionOrder last = order == null || order == RegionOrder.SIZE ? RegionOrder.VERSION : order;
        List<String> headings =
                new ArrayList<>(
                        List.of("ID", "START", END, "STORES (*=LEADER)", "SIZE", last.heading));
        if (wide) {
            headings.add("LEADER");
        }
        if (withState) {
            headings.add(STATE);
        }
        List<List<String>> rows = new ArrayList<>();
        for (Region region : regions) {
            List<String> row =
                    new ArrayList<>(
                            List.of(
                                    Long.toUnsignedString(region.id()),
                                    RegionText.start(region.span(), names),
                                    RegionText.end(region.span(), names),
                                    states == null
                                            ? RegionText.peers(region)
                                            : RegionText.peers(region, states.of(region)),
                                    RegionOrder.SIZE.text(region),
                                    last.text(region)));
            if (wide) {
                row.add(
                        states == null || region.leader() == null
                                ? ""
                                : states.address(region.leader().storeId()));
            }
            if (withState) {
                row.add(state(region));
            }
            rows.add(row);
        }
        return new Table(headings, rows);
    }

    /** Returns the state of a region that may not serve. Its peers show any lesser trouble. */
    private String state(Region region) {
        // PD lists a region 0 in place of a missing sibling.
        RegionHealth.State state =
                states == null || region.id() == 0
                        ? RegionHealth.State.HEALTHY
                        : states.of(region).state();
        return state.compareTo(RegionHealth.State.DEGRADED) < 0 ? state.text() : "";
    }
}
