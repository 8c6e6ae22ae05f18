package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.ctl.model.StoreReturn;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.store.StoreInfo;

/** The stores that a command line names by {@code ID...} and {@code --label KEY=VALUE}. */
final class StoreSelection {
    static final String LABEL = "--label";
    static final String ALLOW_TIFLASH = "--allow-tiflash-outage";
    static final String UNKNOWN_TIFLASH = StoreReturn.ACCEPTING_FLAG;

    private StoreSelection() {}

    /** Adds the argument {@code ID...} and the flag {@code --label} to a command. */
    static CommandNode addTo(CommandNode command) {
        return command.varargs("ID...", "the store ids")
                .option(LABEL, "KEY=VALUE", "add stores by label; K=V,K=V requires both");
    }

    /** Adds the flags that accept the loss of the last TiFlash replica, and an unread status. */
    static CommandNode addTiflashFlags(CommandNode command) {
        return addUnknownTiflashFlag(command)
                .flag(ALLOW_TIFLASH, "accept that regions lose their last TiFlash replica");
    }

    static CommandNode addUnknownTiflashFlag(CommandNode command) {
        return command.flag(UNKNOWN_TIFLASH, "go by heartbeats if TiFlash's status is unreadable");
    }

    /** Returns whether a TiFlash store counts as running if its status cannot be read. */
    static boolean acceptsUnknownTiflash(Invocation call) {
        return call.flag(UNKNOWN_TIFLASH) || call.flag(ALLOW_TIFLASH);
    }

    /** Returns the causes that the user accepts, for {@link Outages#okToStop}. */
    static Cause[] accepted(Invocation call) {
        return call.flag(ALLOW_TIFLASH) ? new Cause[] {Cause.LAST_TIFLASH_REPLICA} : new Cause[0];
    }

    /** Returns whether the command line has neither an id nor a label. */
    static boolean isEmpty(Invocation call) {
        return call.arguments().isEmpty() && call.options(LABEL).isEmpty();
    }

    /**
     * Returns the selected ids in ascending order. Does not check that the given ids exist.
     *
     * @param example a valid command line, shown as the hint
     * @throws CtlException if nothing is selected, or a label matches no store
     */
    static List<Long> read(Invocation call, String example) {
        if (isEmpty(call)) {
            throw CtlException.usage(
                    "no store is given; expected store ids or " + LABEL, "for example: " + example);
        }
        SortedSet<Long> ids = new TreeSet<>(Long::compareUnsigned);
        for (String id : call.arguments()) {
            ids.add(Long.parseUnsignedLong(Ids.decimal(id, "store id", example)));
        }
        List<String> selectors = call.options(LABEL);
        selectors.forEach(StoreSelection::labels);
        List<StoreInfo> stores = selectors.isEmpty() ? List.of() : stores(call);
        for (String selector : selectors) {
            List<Map.Entry<String, String>> labels = labels(selector);
            List<StoreInfo> matching = stores.stream().filter(s -> has(s, labels)).toList();
            if (matching.isEmpty()) {
                throw noMatch(selector, labels.get(0).getKey(), stores);
            }
            matching.forEach(store -> ids.add(store.id()));
        }
        return List.copyOf(ids);
    }

    static List<Map.Entry<String, String>> labels(String selector) {
        List<Map.Entry<String, String>> labels = new ArrayList<>();
        for (String label : selector.split(",", -1)) {
            String[] parts = label.split("=", -1);
            if (parts.length != 2 || parts[0].isBlank() || parts[1].isBlank()) {
                throw CtlException.usage(
                        "invalid " + LABEL + " '" + selector + "': expected KEY=VALUE",
                        "for example: " + LABEL + " zone=z1");
            }
            labels.add(Map.entry(parts[0].strip(), parts[1].strip()));
        }
        return labels;
    }

    private static List<StoreInfo> stores(Invocation call) {
        return StoreStatus.readAll(call.client()).values().stream()
                .filter(store -> !store.isTombstone())
                .map(StoreStatus::info)
                .toList();
    }

    /** Compares labels as PD compares locations, ignoring case. */
    static boolean has(StoreInfo store, List<Map.Entry<String, String>> labels) {
        return labels.stream()
                .allMatch(label ->
                        store.selectorLabel(label.getKey()).equalsIgnoreCase(label.getValue()));
    }

    private static CtlException noMatch(String selector, String key, List<StoreInfo> stores) {
        SortedSet<String> values = new TreeSet<>();
        stores.forEach(store -> values.add(store.selectorLabel(key)));
        values.remove("");
        return CtlException.notFound(
                "no store has the label " + selector,
                values.isEmpty()
                        ? "'pdctl label' lists the labels"
                        : "the values of " + key + " are " + String.join(", ", values));
    }
}
