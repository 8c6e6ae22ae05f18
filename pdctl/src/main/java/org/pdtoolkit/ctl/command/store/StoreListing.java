package org.pdtoolkit.ctl.command.store;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreStatus;

/**
 * The flags {@code --label} and {@code --sort} of {@code store}.
 *
 * @param selectors a store must have all labels of one of these
 * @param order {@code null} for PD's order
 */
record StoreListing(List<List<Map.Entry<String, String>>> selectors, String order) {
    static final List<String> ORDERS = List.of("leaders", "regions", "used", "free");

    static StoreListing of(Invocation call) {
        String order = ListOptions.order(call, ORDERS, "pdctl store --sort used");
        return new StoreListing(
                call.options(StoreSelection.LABEL).stream().map(StoreSelection::labels).toList(),
                order);
    }

    boolean isPlain() {
        return selectors.isEmpty() && order == null;
    }

    /** Returns PD's list with only the selected stores, in order. */
    String apply(String body) {
        if (isPlain()) {
            return body;
        }
        StoreApi.Stores list = Json.read(StoreApi.STORES, body);
        List<StoreApi.Store> stores =
                list.stores().stream()
                        .map(StoreStatus::new)
                        .filter(this::isSelected)
                        .sorted(
                                Comparator.comparingLong(
                                        store -> order == null ? 0 : -measure(store)))
                        .map(StoreStatus::item)
                        .toList();
        return Json.pretty(
                new StoreApi.Stores(
                        stores.size(), stores, list.unregisteredStores(), list.refusedStores()));
    }

    private boolean isSelected(StoreStatus store) {
        return selectors.isEmpty()
                || selectors.stream().anyMatch(labels -> StoreSelection.has(store.info(), labels));
    }

    private long measure(StoreStatus store) {
        return switch (order) {
            case "leaders" -> store.leaderCount();
            case "regions" -> store.regionCount();
            case "used" -> StoreStatus.bytes(store.status().usedSize());
            default -> StoreStatus.bytes(store.status().available());
        };
    }
}
