package org.pdtoolkit.ctl.command.config;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.View;

/**
 * {@code config affinity}: manages affinity groups, which keep a table's regions on the same
 * stores.
 */
final class AffinityCommand {

    private static final String UPDATE =
            "pdctl config affinity update --table-id 100 --leader 1 --voters 1,2,3";

    private AffinityCommand() {}

    static CommandNode node() {
        CommandNode group =
                CommandNode.group("affinity", "Keeps the regions of a table on the same stores.");
        table(group.subcommand("show", "Shows one affinity group, or all.", AffinityCommand::show))
                .collected()
                .example("pdctl config affinity show --table-id 100");
        table(
                        group.subcommand(
                                        "delete",
                                        "Deletes the affinity group of a table.",
                                        AffinityCommand::delete)
                                .confirmable())
                .flag("--force", "delete even if the group still has key ranges")
                .example("pdctl config affinity delete --table-id 100 --force");
        table(
                        group.subcommand(
                                "update",
                                "Sets the leader and voter stores of a group.",
                                AffinityCommand::update))
                .option("--leader", "STORE", "the store for all leaders", CompletionSource.STORES)
                .option("--voters", "STORE,...", "the stores for all voters")
                .example(UPDATE);
        return group;
    }

    private static CommandNode table(CommandNode node) {
        return node.option("--table-id", "ID", "the table id")
                .option("--partition-id", "ID", "the partition id, for a partitioned table");
    }

    private static long id(Invocation call, String flag) {
        String text = call.option(flag);
        return text == null ? 0 : store(text, flag);
    }

    private static long store(String text, String flag) {
        try {
            return Long.parseUnsignedLong(text.strip());
        } catch (NumberFormatException e) {
            throw CtlException.usage(
                    "'" + text + "' is not a valid id; " + flag + " accepts only numeric ids",
                    "for example: " + UPDATE);
        }
    }

    /** Returns the group id that TiDB uses for the table or partition. */
    private static String group(Invocation call) {
        String table = Long.toUnsignedString(id(call, "--table-id"));
        if (table.equals("0")) {
            throw CtlException.usage("--table-id is required", "for example: " + UPDATE);
        }
        String partition = Long.toUnsignedString(id(call, "--partition-id"));
        return partition.equals("0") ? "_tidb_t_" + table : "_tidb_pt_" + table + "_p" + partition;
    }

    private static void show(Invocation call) {
        String what = "get the affinity groups";
        Object shown =
                call.option("--table-id") != null
                        ? call.client().get(what, KeyspaceApi.AFFINITY_GROUP.at(group(call)).raw())
                        : call.client().get(what, KeyspaceApi.AFFINITY_GROUPS).affinityGroups();
        call.show(View.body(Json.pretty(shown)));
    }

    private static void delete(Invocation call) {
        String group = group(call);
        String force = call.flag("--force") ? "force=true" : "";
        Confirmation.ask(
                call,
                "the regions of " + group + " will no longer be kept on the same stores",
                call.option("--table-id"));
        call.client()
                .call(
                        "delete the affinity group",
                        KeyspaceApi.DELETE_AFFINITY_GROUP.at(group).query(force));
        String done = "Affinity group " + group + " deleted";
        call.show(WriteResults.withMessage(done, done + "\n"));
    }

    private static void update(Invocation call) {
        String group = group(call);
        long leader = id(call, "--leader");
        if (leader == 0) {
            throw CtlException.usage("leader is required", "for example: " + UPDATE);
        }
        String voters = call.option("--voters") == null ? "" : call.option("--voters");
        List<JsonNumber> stores =
                Arrays.stream(voters.split(","))
                        .filter(text -> !text.isBlank())
                        .map(text -> JsonNumber.unsigned(store(text, "--voters")))
                        .toList();
        if (stores.isEmpty()) {
            throw CtlException.usage("voters is required", "for example: " + UPDATE);
        }
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("leader_store_id", JsonNumber.unsigned(leader));
        body.put("voter_store_ids", stores);
        Request request =
                new Request(
                        "update the affinity group",
                        KeyspaceApi.SET_AFFINITY_STORES.at(group),
                        Json.compact(body));
        Object placed = Json.parse(call.client().call(request).body());
        call.show(View.body(Json.pretty(placed)));
    }
}
