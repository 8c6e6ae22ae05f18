package org.pdtoolkit.ctl.command.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/**
 * The {@code rule-group} and {@code rule-bundle} commands. A bundle is a rule group together with
 * its rules.
 */
final class RuleGroups {
    static final String GET = "get the rule groups";
    static final String BUNDLES = ApiCommands.CONFIG + "/placement-rule";
    private static final String RULES = "pdctl config placement-rules ";

    private RuleGroups() {}

    static CommandNode groups() {
        return CommandNode.group("rule-group", "Shows and configures rule groups.")
                .with(
                        CommandNode.command(
                                        "show", "Shows one rule group, or all.", RuleGroups::show)
                                .optional(
                                        "GROUP",
                                        "the group id; default: all groups",
                                        CompletionSource.RULE_GROUPS)
                                .example(RULES + "rule-group show"))
                .with(
                        CommandNode.command(
                                        "set",
                                        "Sets the index and override flag of a group.",
                                        RuleGroups::set)
                                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                                .argument(
                                        "INDEX", "groups are applied in order of increasing index")
                                .argument(
                                        "OVERRIDE",
                                        "whether the group overrides those with a lower index",
                                        List.of("true", "false"))
                                .example(RULES + "rule-group set pd 100 true"))
                .with(delete("rule-group"));
    }

    private static void show(Invocation call) {
        List<String> words = call.arguments();
        String page =
                words.isEmpty()
                        ? "/rule_groups"
                        : "/rule_group/" + ApiCommands.segment(words.get(0));
        ApiCommands.show(call, GET, ApiCommands.CONFIG + page);
    }

    private static void set(Invocation call) {
        String example = RULES + "rule-group set pd 100 true";
        Map<String, Object> body = new TreeMap<>();
        body.put("id", call.argument(0));
        body.put("index", Values.number(call.argument(1), "group index", example));
        body.put("override", Values.parseBoolean(call.argument(2), example));
        WriteResults.post(call, "set the rule group", ApiCommands.CONFIG + "/rule_group", body);
    }

    private static CommandNode delete(String parent) {
        return Confirmation.flag(
                        CommandNode.command(
                                "delete", "Deletes a group with its rules.", RuleGroups::delete))
                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                .flag("--regexp", "treat GROUP as a regular expression")
                .example(RULES + parent + " delete pd");
    }

    private static void delete(Invocation call) {
        String path = BUNDLES + "/" + ApiCommands.segment(call.argument(0));
        String query = call.flag("--regexp") ? "?regexp" : "";
        String what = call.flag("--regexp") ? "every group that matches " : "the group ";
        Confirmation.ask(
                call,
                what + call.argument(0) + " will be deleted with all its rules",
                call.argument(0));
        WriteResults.showRaw(call, call.client().delete("delete the rule group", path + query));
    }

    static CommandNode bundles() {
        return CommandNode.group("rule-bundle", "Shows and replaces rule groups with their rules.")
                .with(
                        CommandNode.command("get", "Shows a group with its rules.", RuleGroups::get)
                                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                                .option(
                                        "--out",
                                        "FILE",
                                        "write to this file instead of standard output")
                                .example(RULES + "rule-bundle get pd"))
                .with(
                        Confirmation.flag(
                                        CommandNode.command(
                                                "set",
                                                "Uploads one group from a file,"
                                                        + " replacing its rules.",
                                                RuleGroups::setBundle))
                                .option("--in", "FILE", "the file to read, default group.json")
                                .example(RULES + "rule-bundle set --in group.json"))
                .with(delete("rule-bundle"))
                .with(
                        CommandNode.command(
                                        "load", "Downloads all groups to a file.", RuleGroups::load)
                                .option(
                                        "--out",
                                        "FILE",
                                        "the file to overwrite, default rules.json")
                                .example(RULES + "rule-bundle load --out rules.json"))
                .with(
                        Confirmation.flag(
                                        CommandNode.command(
                                                "save",
                                                "Replaces all groups with those in a file.",
                                                RuleGroups::save))
                                .option("--in", "FILE", "the file to read, default rules.json")
                                .flag("--partial", "keep the groups that are not in the file")
                                .example(RULES + "rule-bundle save --in rules.json --partial"));
    }

    private static void get(Invocation call) {
        String path = BUNDLES + "/" + ApiCommands.segment(call.argument(0));
        if (call.option("--out") == null) {
            ApiCommands.show(call, GET, path);
        } else {
            write(call, UserFiles.expandHome(call, call.option("--out")), path);
        }
    }

    private static void load(Invocation call) {
        write(call, PlacementRules.fileOr(call, "--out", "rules.json"), BUNDLES);
    }

    private static void write(Invocation call, String file, String path) {
        UserFiles.write(call, "rule group", file, call.client().get(GET, path).body());
    }

    private static void setBundle(Invocation call) {
        String file = PlacementRules.fileOr(call, "--in", "group.json");
        String text = UserFiles.json(file);
        Object bundle = Json.parse(text);
        String group = Json.text(bundle, "group_id");
        if (group.isEmpty()) {
            throw CtlException.usage(
                    file + " is not a rule bundle: it has no group_id",
                    "'" + RULES + "rule-bundle get GROUP --out FILE' writes a valid file");
        }
        String path = BUNDLES + "/" + ApiCommands.segment(group);
        RuleDeletionPrompt.ask(call, List.of(bundle), true);
        WriteResults.showRaw(call, call.client().post("save the rule bundle", path, text));
    }

    private static void save(Invocation call) {
        String text = UserFiles.json(PlacementRules.fileOr(call, "--in", "rules.json"));
        boolean partial = call.flag("--partial");
        String path = BUNDLES + (partial ? "?partial=true" : "");
        RuleDeletionPrompt.ask(
                call, Json.parse(text) instanceof List<?> groups ? groups : List.of(), partial);
        WriteResults.showRaw(call, call.client().post("save the rule bundles", path, text));
    }
}
