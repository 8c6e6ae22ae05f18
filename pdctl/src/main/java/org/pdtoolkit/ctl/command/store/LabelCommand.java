package org.pdtoolkit.ctl.command.store;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.RegionStates;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.RecordView;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.store.Store;

/** {@code label}: lists store labels and the isolation level of regions. */
public final class LabelCommand {

    private LabelCommand() {}

    public static CommandNode node() {
        CommandNode command =
                ApiCommands.node(
                                "label",
                                "Lists the labels of all stores.",
                                "get the labels",
                                StoreApi.LABELS)
                        .collected()
                        .example("pdctl label");
        command.subcommand("store", "Lists the stores with a label.", LabelCommand::stores)
                .readsBundle()
                .optional("KEY", "a regular expression for the label key", CompletionSource.LABELS)
                .optional("VALUE", "a regular expression for the label value", List.of())
                .example("pdctl label store zone z1");
        command.subcommand(
                        "isolation",
                        "Shows the label level that isolates each region's replicas.",
                        LabelCommand::isolation)
                .readsBundle()
                .schema(IsolationView.class)
                .optional("KEY", "only regions isolated at this label", CompletionSource.LABELS)
                .about("The levels are the keys in location-labels, highest level first.")
                .example("pdctl label isolation", "pdctl label isolation host");
        return command;
    }

    private static void stores(Invocation call) {
        List<String> words = call.arguments();
        String name = words.isEmpty() ? "" : Route.encode(words.get(0));
        String value = words.size() < 2 ? "" : Route.encode(words.get(1));
        Route<?> route = StoreApi.WITH_LABEL.query("name=" + name + "&value=" + value);
        call.show(StoreCommand.listed(call.client().call("get the stores", route).body()));
    }

    private static void isolation(Invocation call) {
        Map<Long, Store> stores = new HashMap<>();
        StoreStatus.readListed(call.client())
                .forEach(one -> stores.put(one.id(), new Store(one.info())));
        stores.values().removeIf(store -> store.info().tiflash());
        List<Region> regions =
                RegionScan.list(
                        new RegionLists(call.client(), false)
                                .download(RegionApi.REGIONS, Long.MAX_VALUE));
        List<String> keys = RegionStates.locationLabels(call.client());
        String only = call.arguments().isEmpty() ? "" : call.argument(0);
        Map<String, Long> counts = new TreeMap<>();
        Map<String, String> labels = new TreeMap<>(Comparator.comparing(BigInteger::new));
        for (Region region : regions) {
            int level = Isolation.level(region, stores::get, keys);
            boolean known =
                    region.peers().stream().anyMatch(peer -> stores.containsKey(peer.storeId()));
            String label = known && level < keys.size() ? keys.get(level) : "none";
            if (only.isEmpty() || only.equals(label)) {
                counts.merge(label, 1L, Long::sum);
                labels.put(Long.toUnsignedString(region.id()), label);
            }
        }
        call.show(new IsolationView(counts, labels));
    }

    private record IsolationView(
            @Doc("the number of regions by isolation level (a label, or none)")
                    @Named("label-count")
                    Map<String, Long> counts,
            @Doc("the isolation level by region id") @Named("region-map")
                    Map<String, String> regions)
            implements RecordView {
        @Override
        public String raw() {
            return "label-count:" + goMap(counts) + ",region-map:" + goMap(regions) + "\n";
        }

        private static String goMap(Map<String, ?> map) {
            List<String> entries = new ArrayList<>();
            map.forEach((key, value) -> entries.add(key + ":" + value));
            return "map[" + String.join(" ", entries) + "]";
        }
    }
}
