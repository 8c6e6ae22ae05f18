package org.pdtoolkit.ctl.command.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.OperatorText;
import org.pdtoolkit.ctl.render.Table;

/** {@code operator}: lists, adds and cancels operators. */
public final class OperatorCommand {

    private static final List<String> KINDS = List.of("admin", "leader", "region", "waiting");
    private static final List<String> POLICIES = List.of("scan", "approximate", "usekey");
    private static final List<String> ROLES = List.of("leader", "voter", "follower", "learner");

    private OperatorCommand() {}

    public static CommandNode node() {
        CommandNode group = CommandNode.group("operator", "Lists, adds and cancels operators.");
        group.subcommand("show", "Lists the running operators.", OperatorCommand::show)
                .collected()
                .optional("KIND", "only operators of this kind", KINDS)
                .example("pdctl operator show");
        group.subcommand("check", "Shows the latest operator of a region.", OperatorCommand::check)
                .readsBundle()
                .optional("REGION", "the region id; default: all running operators", List.of())
                .example("pdctl operator check 2");
        group.subcommand("remove", "Cancels the operator of a region.", OperatorCommand::remove)
                .argument("REGION", "the region id")
                .example("pdctl operator remove 2");
        return group.with(OperatorHistoryCommand.node()).with(add());
    }

    private static void show(Invocation call) {
        List<String> words = call.arguments();
        if (!words.isEmpty() && !KINDS.contains(words.get(0))) {
            // Reject an unknown operator kind here. PD would return an empty list, which would look
            // as if no operator were running.
            throw CtlException.invalid(
                    words.get(0), "kind", String.join(", ", KINDS), "pdctl operator show admin");
        }
        get(call, SchedulingApi.OPERATORS.query(words.isEmpty() ? "" : "kind=" + words.get(0)));
    }

    private static void check(Invocation call) {
        List<String> words = call.arguments();
        get(
                call,
                words.isEmpty()
                        ? SchedulingApi.OPERATORS
                        : SchedulingApi.OPERATOR.at(region(words.get(0))));
    }

    private static void get(Invocation call, Route<?> route) {
        ApiCommands.show(call, "get the operators", route, OperatorCommand::table);
    }

    private static void remove(Invocation call) {
        String region = region(call.argument(0));
        call.client().call("cancel the operator", SchedulingApi.CANCEL_OPERATOR.at(region));
        call.success(Map.of("region_id", region));
    }

    private static String region(String text) {
        return Ids.decimal(text, "region id", "pdctl operator check 2");
    }

    private static CommandNode add() {
        CommandNode group = CommandNode.group("add", "Adds an operator for a region.");
        regionAndStore(
                        group,
                        "transfer-leader",
                        "Transfers a region's leader to a store.",
                        "to_store_id")
                .example("pdctl operator add transfer-leader 2 3");
        group.with(transferRegion());
        group.subcommand(
                        "transfer-peer",
                        "Moves a peer from one store to another.",
                        call ->
                                post(
                                        call,
                                        "transfer-peer",
                                        "region_id",
                                        "from_store_id",
                                        "to_store_id"))
                .argument("REGION", "the region id")
                .argument(
                        "FROM",
                        "the source store, which has a peer of the region",
                        CompletionSource.STORES)
                .argument(
                        "TO",
                        "the target store, which has no peer of the region",
                        CompletionSource.STORES)
                .example("pdctl operator add transfer-peer 2 1 4");
        regionAndStore(group, "add-peer", "Adds a peer on a store.", "store_id")
                .example("pdctl operator add add-peer 2 4");
        regionAndStore(group, "add-learner", "Adds a learner on a store.", "store_id")
                .example("pdctl operator add add-learner 2 4");
        regionAndStore(group, "remove-peer", "Removes the peer on a store.", "store_id")
                .example("pdctl operator add remove-peer 2 4");
        group.subcommand(
                        "merge-region",
                        "Merges a region into its neighbor.",
                        call -> post(call, "merge-region", "source_region_id", "target_region_id"))
                .argument("SOURCE", "the region to merge, which ceases to exist")
                .argument("TARGET", "the adjacent region to merge into")
                .example("pdctl operator add merge-region 2 4");
        group.with(split());
        group.subcommand(
                        "scatter-region",
                        "Scatters a region's peers across the stores.",
                        call -> post(call, "scatter-region", "region_id"))
                .argument("REGION", "the region id")
                .example("pdctl operator add scatter-region 2");
        return group;
    }

    private static CommandNode regionAndStore(
            CommandNode add, String name, String summary, String storeField) {
        return add.subcommand(name, summary, call -> post(call, name, "region_id", storeField))
                .argument("REGION", "the region id")
                .argument("STORE", "the store id", CompletionSource.STORES);
    }

    /**
     * Asks PD to add the named operator. Each command argument is parsed as an id and sent in the
     * JSON field at the same position in {@code fields}.
     */
    private static void post(Invocation call, String name, String... fields) {
        Map<String, Object> body = new TreeMap<>();
        for (int i = 0; i < fields.length; i++) {
            body.put(fields[i], id(call.argument(i), fields[i]));
        }
        add(call, name, body);
    }

    /** Sends an operator, whose region is the command's first argument. */
    private static void add(Invocation call, String name, Map<String, Object> body) {
        body.put("name", name);
        Request write =
                new Request("add the operator", SchedulingApi.ADD_OPERATOR, Json.compact(body));
        // The response has no room for a warning, so a dry run asks for it.
        DryRunApi.Validation validation =
                call.isDryRun()
                        ? null
                        : Cancellation.orElse(() -> call.failFastClient().validate(write), null);
        WriteResults.show(call, Confirmation.send(call, write));
        Stream.ofNullable(validation)
                .flatMap(one -> one.report().warnings().stream())
                .forEach(warning -> call.session().console().note("warning: " + warning));
        JsonNumber region = id(call.argument(0), "region_id");
        // A scatter may need no operator, and the latest one is then an earlier one.
        if (!call.isDryRun() && !name.equals("scatter-region") && isCanceled(call, region)) {
            call.session()
                    .console()
                    .note(
                            "warning: PD has canceled the operator at once, and nothing"
                                    + " has changed; see 'pdctl explain region "
                                    + region
                                    + "'");
        } else if (call.isForPeople()) {
            call.note("follow it with 'pdctl operator check " + region + "'");
        }
    }

    private static boolean isCanceled(Invocation call, Object region) {
        Object latest =
                Cancellation.orElse(
                        () ->
                                call.client()
                                        .get("get the operator", SchedulingApi.OPERATOR.at(region)),
                        "");
        return OperatorText.rows(latest).stream().anyMatch(row -> row.get(2).startsWith("cancel"));
    }

    private static JsonNumber id(String text, String field) {
        String what = field.contains("store") ? "store id" : "region id";
        return new JsonNumber(Ids.decimal(text, what, "pdctl operator add transfer-leader 2 3"));
    }

    private static CommandNode transferRegion() {
        return CommandNode.command(
                        "transfer-region",
                        "Moves a region's peers to the given stores.",
                        OperatorCommand::moveRegion)
                .argument("REGION", "the region id")
                .varargs("STORE [ROLE]...", "the target stores, each with an optional peer role")
                .about(
                        "ROLE is leader, voter, follower or learner. Give a role for"
                                + " every store or for none.")
                .example("pdctl operator add transfer-region 2 1 leader 2 follower 4 follower");
    }

    private static void moveRegion(Invocation call) {
        List<String> words = call.arguments();
        List<Object> stores = new ArrayList<>();
        List<Object> roles = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            if (ROLES.contains(word.toLowerCase(Locale.ROOT))) {
                roles.add(word.toLowerCase(Locale.ROOT));
            } else {
                stores.add(id(word, "to_store_ids"));
            }
        }
        if (stores.isEmpty() || (!roles.isEmpty() && roles.size() != stores.size())) {
            throw CtlException.usage(
                    stores.isEmpty()
                            ? "at least one target store is required"
                            : "give a role for every store or for none",
                    "for example: pdctl operator add transfer-region 2 1 leader 2 follower");
        }
        Map<String, Object> body = new TreeMap<>();

        body.put("region_id", id(words.get(0), "region_id"));
        body.put("to_store_ids", stores);
        if (!roles.isEmpty()) {
            body.put("peer_roles", roles);
        }
        add(call, "transfer-region", body);
    }

    private static CommandNode split() {
        return CommandNode.command("split-region", "Splits a region.", OperatorCommand::splitRegion)
                .argument("REGION", "the region id")
                .option("--policy", "POLICY", "scan (default), approximate or usekey")
                .option("--keys", "KEY", "the split key in hex; implies --policy usekey")
                .example("pdctl operator add split-region 2 --policy approximate");
    }

    private static void splitRegion(Invocation call) {
        boolean keyed = call.option("--keys") != null && !call.option("--keys").isEmpty();
        String policy =
                Objects.requireNonNullElse(call.option("--policy"), keyed ? "usekey" : "scan");
        if (keyed && !policy.equals("usekey")) {
            throw CtlException.usage(
                    "--policy " + policy + " would ignore --keys",
                    "omit --policy to split at the key");
        }
        if (!POLICIES.contains(policy)) {
            throw CtlException.invalid(
                    policy,
                    "policy",
                    "scan, approximate or usekey",
                    "pdctl operator add split-region 2 --policy scan");
        }
        Map<String, Object> body = new TreeMap<>();

        body.put("region_id", id(call.argument(0), "region_id"));
        body.put("policy", policy);
        if (keyed) {
            body.put("keys", List.of(call.option("--keys")));
        }
        add(call, "split-region", body);
    }

    /** Returns the table for a response with operators. */
    static Table table(Object page) {
        return new Table(List.of("REGION", "OPERATOR", "STATE"), OperatorText.rows(page));
    }
}
