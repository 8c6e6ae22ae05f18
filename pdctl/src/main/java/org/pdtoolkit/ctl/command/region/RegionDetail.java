package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.RegionText;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.RegionStates;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.schedule.outage.RegionHealth;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** What a terminal shows below the row of one region: its peers, its load and its operator. */
final class RegionDetail {
    private RegionDetail() {}

    static void show(Invocation call, Region region, RegionStates states) {
        Console console = call.session().console();
        int columns = console.tty().columns();
        RegionHealth health = states.of(region);
        List<List<String>> facts = new ArrayList<>();
        facts.add(List.of("State", state(health.state())));
        facts.add(
                List.of(
                        "Keys",
                        RegionText.start(region.span(), call.names())
                                + " to "
                                + RegionText.end(region.span(), call.names())));
        facts.add(
                List.of(
                        "Epoch",
                        "version "
                                + region.epoch().version()
                                + ", conf_ver "
                                + region.epoch().confVer()));
        if (RegionScan.isReported(region)) {
            facts.add(
                    List.of(
                            "Load",
                            "%s written and %s read in the interval of its last heartbeat"
                                    .formatted(
                                            RegionOrder.WRITE.text(region),
                                            RegionOrder.READ.text(region))));
        }
        facts.add(List.of("Operator", operator(call, Long.toUnsignedString(region.id()))));
        console.writeStyled(
                "\n"
                        + peers(call, region, health, states).text(columns, console.paint())
                        + "\n"
                        + new Table(List.of(), facts).wrapped(columns, console.paint()));
    }

    private static Table peers(
            Invocation call, Region region, RegionHealth health, RegionStates states) {
        List<String> labels =
                Cancellation.orElse(
                        () -> RegionStates.locationLabels(call.failFastClient()), List.of());
        String zone = labels.isEmpty() ? "zone" : labels.get(0);
        List<List<String>> rows = new ArrayList<>();
        for (int i = 0; i < region.peers().size(); i++) {
            Peer peer = region.peers().get(i);
            StoreStatus store = states.stores().get(peer.storeId());
            boolean leads = region.leader() != null && region.leader().id() == peer.id();
            String role =
                    leads
                            ? "leader"
                            : peer.role().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            rows.add(
                    List.of(
                            Long.toUnsignedString(peer.id()),
                            Long.toUnsignedString(peer.storeId()),
                            states.address(peer.storeId()),
                            store == null ? "" : store.info().label(zone),
                            role + (peer.witness() ? " witness" : ""),
                            health.text(i)));
        }
        return new Table(
                List.of("PEER", "STORE", "ADDRESS", zone.toUpperCase(Locale.ROOT), "ROLE", "STATE"),
                rows);
    }

    private static String state(RegionHealth.State state) {
        return state.text()
                + switch (state) {
                    case NO_QUORUM ->
                            ": reads and writes fail, and the leader is from its last heartbeat;"
                                    + " run 'pdctl doctor'";
                    case NOT_REPORTED ->
                            ": this PD leader has had no heartbeat of it, which can take a"
                                    + " minute after an election";
                    case NO_LEADER ->
                            ": its leader's store is gone, and no other leader has reported";
                    case DEGRADED -> ": it has a quorum, but not all peers count";
                    case HEALTHY -> "";
                };
    }

    private static String operator(Invocation call, String id) {
        return Cancellation.orElse(
                () ->
                        OperatorText.rows(call.failFastClient().operators()).stream()
                                .filter(row -> row.get(0).equals(id))
                                .map(row -> row.get(1))
                                .findFirst()
                                .orElse("none"),
                "unknown");
    }
}
