package org.pdtoolkit.ctl.command.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.Arguments;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.RefusedStore;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.UnregisteredStores;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.schedule.store.StoreKind;

/** {@code store}: lists and deletes stores, and sets their labels and weights. */
public final class StoreCommand {

    private static final List<String> STATES = List.of("Up", "Offline", "Tombstone");
    private static final List<String> CHECKED =
            List.of("up", "offline", "tombstone", "disconnected", "down");

    private static final String EXAMPLE = "pdctl store 1";

    private StoreCommand() {}

    public static CommandNode node() {
        CommandNode command =
                CommandNode.command("store", "Shows one store, or all.", StoreCommand::show)
                        .collected()
                        .optional(
                                "ID",
                                "the store id; default: all except tombstones",
                                CompletionSource.STORES)
                        .option("--state", "STATE", "only stores that are up, offline or tombstone")
                        .option(
                                StoreSelection.LABEL,
                                "KEY=VALUE",
                                "only stores with these labels",
                                CompletionSource.STORE_LABELS)
                        .option(
                                "--sort",
                                "BY",
                                "leaders, regions, used or free; the largest first",
                                StoreListing.ORDERS)
                        .example(EXAMPLE);
        command.subcommand("check", "Lists the stores in a given state.", StoreCommand::check)
                .readsBundle()
                .argument("STATE", "up, offline, tombstone, disconnected or down", CHECKED)
                .example("pdctl store check down");
        command.with(OkToStopCommand.node())
                .with(delete())
                .with(cancelDelete())
                .with(label())
                .with(weight())
                .with(StoreMaintenanceCommand.node())
                .with(StoreRestartCommand.node())
                .with(StoreLimits.node());
        command.subcommand(
                        "remove-tombstone",
                        "Removes the records of tombstone stores.",
                        StoreCommand::removeTombstones)
                .confirmable()
                .example("pdctl store remove-tombstone");
        return command;
    }

    private static void show(Invocation call) {
        List<String> arguments = call.arguments();
        if (arguments.isEmpty()) {
            StoreListing listing = StoreListing.of(call);
            String body =
                    listing.apply(
                            call.client()
                                    .call("get the stores", StoreApi.STORES.query(states(call)))
                                    .body());
            call.show(
                    new StoreView(body, false, Set.of("state", "node_state"))
                            .withMaintenance(call));
            StoreApi.Stores list = Json.read(StoreApi.STORES, body);
            RefusedStore.list(list).forEach(store -> call.note(store.finding()));
            UnregisteredStores unregistered = UnregisteredStores.of(list);
            if (!unregistered.ids().isEmpty()) {
                call.note(unregistered.finding() + "; " + UnregisteredStores.RESTART);
            }
        } else if (!StoreListing.of(call).isPlain()) {
            throw CtlException.usage(
                    "--label and --sort cannot be combined with an id", "omit the id");
        } else {
            String body =
                    call.client()
                            .call("get the store", StoreApi.STORE.at(id(arguments.get(0))))
                            .body();
            call.show(new StoreView(body, true, Set.of("state")).withMaintenance(call));
        }
    }

    private static String states(Invocation call) {
        String given = String.join(",", call.options("--state"));
        if (given.isEmpty()) {
            return "";
        }
        StringBuilder query = new StringBuilder();
        for (String word : given.split(",", -1)) {
            int number = STATES.indexOf(capitalized(word));
            if (number < 0) {
                throw CtlException.invalid(
                        word, "state", "up, offline or tombstone", "pdctl store --state offline");
            }
            query.append(query.length() == 0 ? "state=" : "&state=").append(number);
        }
        return query.toString();
    }

    private static String capitalized(String word) {
        return word.isEmpty()
                ? word
                : word.substring(0, 1).toUpperCase(Locale.ROOT)
                        + word.substring(1).toLowerCase(Locale.ROOT);
    }

    static String id(String text) {
        return Ids.decimal(text, "store id", EXAMPLE);
    }

    private static void check(Invocation call) {
        String state = capitalized(call.argument(0));
        Route<?> route = StoreApi.IN_STATE.query("state=" + Route.encode(state));
        call.show(listed(call.client().call("get the stores", route).body()));
    }

    /**
     * Returns a printable store list. The table format uses the layout of {@link StoreView}; the
     * JSON format prints PD's response with no fields removed.
     */
    static View listed(String body) {
        return new StoreView(body, false, Set.of());
    }

    private static CommandNode delete() {
        CommandNode command =
                CommandNode.command(
                                "delete",
                                "Takes stores offline and drains them.",
                                StoreCommand::deleteById)
                        .confirmable()
                        .varargs("ID", "the store ids", CompletionSource.STORES)
                        .flag(
                                "--destroyed",
                                "the store is gone for good and silent for 20 s: free its address"
                                        + " now; irreversible")
                        .about(
                                "The store's regions move to other stores, and it becomes a"
                                        + " tombstone when it is empty. Until then, 'pdctl store"
                                        + " cancel-delete' reverts the command.",
                                "The confirmation and --dry-run show whether the drain can finish,"
                                        + " the data to copy, the time, and the disk usage"
                                        + " afterwards.")
                        .example("pdctl store delete 4", "pdctl --dry-run store delete 1 4");
        command.subcommand("addr", "Deletes a store by address.", StoreCommand::deleteByAddress)
                .confirmable()
                .argument("ADDRESS", "the store's host:port")
                .example("pdctl store delete addr 10.0.1.5:20160");
        return command;
    }

    private static void deleteById(Invocation call) {
        Arguments.require(call, "pdctl store delete 4", "ID");
        List<String> ids = call.arguments().stream().map(StoreCommand::id).toList();
        StoreDeletion.run(call, ids, call.flag("--destroyed"));
    }

    private static void deleteByAddress(Invocation call) {
        StoreDeletion.run(call, List.of(byAddress(call, call.argument(0), "")), false);
    }

    /**
     * Returns the id of the store with the given address.
     *
     * @param state the required state, or an empty string for any
     */
    private static String byAddress(Invocation call, String address, String state) {
        for (StoreStatus store : StoreStatus.readListed(call.client())) {
            if (store.address().equals(address)) {
                String now = store.state();
                if (!state.isEmpty() && !now.equals(state)) {
                    throw notOffline(address, now);
                }
                return store.idText();
            }
        }
        throw CtlException.notFound(
                "no store has the address " + address, "'pdctl store' shows the addresses");
    }

    private static CtlException notOffline(String store, String now) {
        return CtlException.refused(
                "store "
                        + store
                        + " is "
                        + now
                        + ", not Offline, so there is no deletion to cancel",
                "'pdctl store --state offline' lists the stores that are being drained");
    }

    private static CommandNode cancelDelete() {
        CommandNode command =
                CommandNode.command(
                                "cancel-delete",
                                "Cancels the deletion of an offline store.",
                                StoreCommand::cancelById)
                        .optional("ID", "the id of an offline store", CompletionSource.STORES)
                        .example("pdctl store cancel-delete 4");
        command.subcommand(
                        "addr",
                        "Cancels a store's deletion by address.",
                        StoreCommand::cancelByAddress)
                .argument("ADDRESS", "the store's host:port")
                .example("pdctl store cancel-delete addr 10.0.1.5:20160");
        return command;
    }

    private static void cancelById(Invocation call) {
        Arguments.require(call, "pdctl store cancel-delete 4", "ID");
        String id = id(call.argument(0));
        String now = StoreStatus.read(call.client(), id).state();
        if (!now.equals("Offline")) {
            throw notOffline(id, now);
        }
        cancel(call, id);
    }

    private static void cancelByAddress(Invocation call) {
        cancel(call, byAddress(call, call.argument(0), "Offline"));
    }

    private static void cancel(Invocation call, String id) {
        call.client()
                .call("set store " + id + " to Up", StoreApi.SET_STATE.at(id).query("state=Up"));
        call.success(Map.of("store_id", id));
    }

    private static CommandNode label() {
        return CommandNode.command(
                        "label", "Sets or deletes labels of a store.", StoreCommand::setLabel)
                .argument("ID", "the store id", CompletionSource.STORES)
                .varargs("KEY=VALUE", "the labels; with --delete, one key")
                .flag("-r", "--rewrite", "replace all existing labels")
                .flag("-f", "--force", "same as --rewrite")
                .flag("-d", "--delete", "delete the label with the given key")
                .about(
                        "Labels describe a store's location. PD uses them to spread replicas.",
                        "A store that restarts sets the labels in its own configuration"
                                + " again, so change them there too.")
                .example(
                        "pdctl store label 1 zone=z1 host=h1", "pdctl store label 1 disk --delete");
    }

    private static void setLabel(Invocation call) {
        String id = id(call.argument(0));
        List<String> words = call.arguments().subList(1, call.arguments().size());
        if (call.flag("--delete")) {
            if (words.size() != 1) {
                throw CtlException.usage(
                        "--delete takes one key", "for example: pdctl store label 1 disk --delete");
            }
            String key = Json.compact(words.get(0));
            Request request = new Request("delete the label", StoreApi.DELETE_LABEL.at(id), key);
            String message = Confirmation.send(call, request).body();
            call.show(new WriteResults.Done(message));
            return;
        }
        boolean rewrite = call.flag("--rewrite") || call.flag("--force");
        Map<String, String> labels = labels(words);
        if (rewrite) {
            warnOfReservedLabels(call, labels.keySet());
        }
        WriteResults.post(
                call,
                "set labels",
                StoreApi.SET_LABELS.at(id).query(rewrite ? "force=true" : ""),
                labels);
    }

    private static void warnOfReservedLabels(Invocation call, Set<String> kept) {
        Map<String, String> dropped =
                new TreeMap<>(
                        Cancellation.orElse(
                                () ->
                                        StoreStatus.read(call.client(), id(call.argument(0)))
                                                .labels(),
                                Map.of()));
        dropped.keySet().retainAll(StoreStatus.RESERVED_LABELS);
        dropped.keySet().removeAll(kept);
        if (dropped.containsKey(StoreKind.ENGINE_LABEL)
                && ServerProgram.of(call.client()) == ServerProgram.PD_NODE) {
            dropped.remove(StoreKind.ENGINE_LABEL);
        }
        dropped.forEach((key, value) ->
                call.session()
                        .console()
                        .note(
                                ("warning: --rewrite drops the reserved label %s=%s;"
                                                + " the store sets it again only"
                                                + " when it restarts")
                                        .formatted(key, value)));
    }

    /**
     * Parses labels given as {@code key=value} or, as in older scripts, as alternating keys and
     * values.
     */
    static Map<String, String> labels(List<String> words) {
        Map<String, String> labels = new TreeMap<>();
        boolean pairs = !words.isEmpty() && words.stream().allMatch(word -> word.contains("="));
        if (pairs) {
            for (String word : words) {
                int at = word.indexOf('=');
                labels.put(word.substring(0, at).strip(), word.substring(at + 1).strip());
            }
            return labels;
        }
        if (words.isEmpty() || words.size() % 2 != 0) {
            throw CtlException.usage(
                    "expected labels as KEY=VALUE", "for example: pdctl store label 1 zone=z1");
        }
        for (int i = 0; i < words.size(); i += 2) {
            labels.put(words.get(i), words.get(i + 1));
        }
        return labels;
    }

    private static CommandNode weight() {
        return CommandNode.command(
                        "weight",
                        "Sets a store's leader and region weights.",
                        StoreCommand::setWeight)
                .argument("ID", "the store id", CompletionSource.STORES)
                .argument("LEADER", "the leader weight; a new store has weight 1")
                .argument("REGION", "the region weight; a new store has weight 1")
                .dashedArguments()
                .example("pdctl store weight 1 2 1");
    }

    private static void setWeight(Invocation call) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("leader", weight(call.argument(1)));
        body.put("region", weight(call.argument(2)));
        WriteResults.post(
                call, "set the weight", StoreApi.SET_WEIGHT.at(id(call.argument(0))), body);
    }

    private static JsonNumber weight(String text) {
        if (Values.numberOrText(text) instanceof JsonNumber number
                && !number.text().startsWith("-")) {
            return number;
        }
        throw CtlException.invalid(
                text, "weight", "a number, 0 or more", "pdctl store weight 1 2 1");
    }

    static void removeTombstones(Invocation call) {
        Confirmation.ask(
                call,
                "the records of all tombstone stores will be removed permanently",
                "remove-tombstone");
        call.client().call("remove the tombstone stores", StoreApi.REMOVE_TOMBSTONES);
        call.success(Map.of());
    }
}
