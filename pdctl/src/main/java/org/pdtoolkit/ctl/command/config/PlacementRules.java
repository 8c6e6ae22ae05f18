package org.pdtoolkit.ctl.command.config;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.View;

/** {@code config placement-rules}: manages the placement rules. */
final class PlacementRules {
    private static final String SWITCH = "set enable-placement-rules";

    private PlacementRules() {}

    static CommandNode node() {
        CommandNode group =
                CommandNode.group("placement-rules", "Shows and changes the placement rules.")
                        .about(
                                "To keep a table's leaders in a zone, use a placement policy in"
                                        + " TiDB; 'pdctl help placement' has the SQL.");
        group.subcommand("enable", "Enables placement rules.", call -> enable(call, true))
                .example("pdctl config placement-rules enable");
        group.subcommand(
                        "disable",
                        "Disables placement rules; max-replicas applies instead.",
                        call -> enable(call, false))
                .example("pdctl config placement-rules disable");
        withFilterFlags(
                        group.subcommand(
                                "show", "Shows the placement rules.", PlacementRules::show))
                .readsBundle()
                .flag("--detail", "with --region: show which peer matches which rule")
                .example(
                        "pdctl config placement-rules show",
                        "pdctl config placement-rules show --region 2 --detail");
        withFilterFlags(
                        group.subcommand(
                                "load", "Downloads the rules to a file.", PlacementRules::load))
                .readsBundle()
                .option("--out", "FILE", "the file to overwrite, default rules.json")
                .example("pdctl config placement-rules load --out rules.json");
        group.subcommand("save", "Uploads the rules in a file to PD.", PlacementRules::save)
                .confirmable()
                .option("--in", "FILE", "the file to read, default rules.json")
                .about(
                        "The file holds a rule or a list of rules. A rule with a count of 0 is"
                                + " deleted. Rules that are not in the file are kept.")
                .example("pdctl config placement-rules save --in rules.json");
        return group.with(RuleGroups.groups()).with(RuleGroups.bundles());
    }

    private static void enable(Invocation call, boolean enabled) {
        // PD expects this setting as a string, not a JSON boolean.
        Map<String, String> body = Map.of("enable-placement-rules", Boolean.toString(enabled));
        WriteResults.send(call, SWITCH, ConfigApi.SET, body);
        call.success(body);
    }

    private static CommandNode withFilterFlags(CommandNode node) {
        return ConfigCommand.fromPd(
                node.option("--group", "GROUP", "only the rules of this group")
                        .option("--id", "RULE", "with --group: only this rule")
                        .option("--region", "ID", "only the rules that apply to this region"));
    }

    /** Returns the endpoint for the rules that the flags select. */
    private static Route<?> rulesRoute(Invocation call) {
        String group = call.option("--group");
        String rule = call.option("--id");
        String region = call.option("--region");
        String example = "for example: pdctl config placement-rules show --group pd --id default";
        if (region != null) {
            if (group != null || rule != null) {
                throw CtlException.usage(
                        "--region cannot be combined with --group or --id", example);
            }
            String id =
                    Ids.decimal(
                            region, "region id", "pdctl config placement-rules show --region 2");
            return call.flag("--detail") ? RuleApi.FIT.at(id) : RuleApi.RULES_OF_REGION.at(id);
        }
        if (group == null) {
            if (rule != null) {
                throw CtlException.usage("--id requires --group", example);
            }
            return RuleApi.RULES;
        }
        return rule == null ? RuleApi.RULES_OF_GROUP.at(group) : RuleApi.RULE.at(group, rule);
    }

    private static void show(Invocation call) {
        ApiCommands.show(call, ConfigCommand.request(call, rulesRoute(call)));
    }

    private static void load(Invocation call) {
        String body = call.client().call(ConfigCommand.request(call, rulesRoute(call))).body();
        // Wrap a single rule in a list, so that the save command can read the file.
        String list = call.option("--id") == null ? body : "[\n" + body + "]\n";
        UserFiles.write(call, "rules", fileOr(call, "--out", "rules.json"), list);
    }

    static String fileOr(Invocation call, String option, String usual) {
        return call.option(option) == null
                ? usual
                : UserFiles.expandHome(call, call.option(option));
    }

    private static void save(Invocation call) {
        List<Map<String, Object>> rules =
                new RuleFile(fileOr(call, "--in", "rules.json")).rules(call::note);
        RuleChanges changes = new RuleChanges(call);
        rules.forEach(rule -> changes.apply(Json.convert(RuleApi.RuleEdit.class, rule)));
        changes.send(new Request("save the rules", RuleApi.BATCH, Json.compact(rules)));
        changes.show(View.success(Map.of("rules", rules.size())));
    }
}
