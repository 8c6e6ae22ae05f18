package org.pdtoolkit.ctl.command.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;

/**
 * The {@code rule-group} and {@code rule-bundle} commands. A bundle is a rule group together with
 * its rules.
 */
final class RuleGroups {
    static final String GET = "get the rule groups";

    private static final String RULES = "pdctl config placement-rules ";

    private RuleGroups() {}

    static CommandNode groups() {
        CommandNode group = CommandNode.group("rule-group", "Shows and configures rule groups.");
        ConfigCommand.fromPd(
                        group.subcommand("show", "Shows one rule group, or all.", RuleGroups::show))
                .readsBundle()
                .optional(
                        "GROUP", "the group id; default: all groups", CompletionSource.RULE_GROUPS)
                .example(RULES + "rule-group show");
        group.subcommand("set", "Sets the index and override flag of a group.", RuleGroups::set)
                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                .argument("INDEX", "groups are applied in order of increasing index")
                .argument(
                        "OVERRIDE",
                        "whether the group overrides those with a lower index",
                        List.of("true", "false"))
                .example(RULES + "rule-group set pd 100 true");
        return group.with(delete("rule-group"));
    }

    private static void show(Invocation call) {
        List<String> words = call.arguments();
        ApiCommands.show(
                call,
                read(call, words.isEmpty() ? RuleApi.GROUPS : RuleApi.GROUP.at(words.get(0))));
    }

    private static Response read(Invocation call, Route<?> route) {
        return call.client().call(ConfigCommand.routed(call, new Request(GET, route)));
    }

    private static void set(Invocation call) {
        String example = RULES + "rule-group set pd 100 true";
        Map<String, Object> body = new TreeMap<>();
        body.put("id", call.argument(0));
        body.put("index", Values.number(call.argument(1), "group index", example));
        body.put("override", Values.parseBoolean(call.argument(2), example));
        WriteResults.post(call, "set the rule group", RuleApi.SET_GROUP, body);
    }

    private static CommandNode delete(String parent) {
        return CommandNode.command("delete", "Deletes a group with its rules.", RuleGroups::delete)
                .confirmable()
                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                .flag("--regexp", "treat GROUP as a regular expression")
                .example(RULES + parent + " delete pd");
    }

    private static void delete(Invocation call) {
        String query = call.flag("--regexp") ? "regexp" : "";
        String what = call.flag("--regexp") ? "every group that matches " : "the group ";
        RuleChanges changes = new RuleChanges(call);
        changes.deleteGroups(
                call.flag("--regexp") ? matcher(call.argument(0)) : call.argument(0)::equals);
        Request request =
                new Request(
                        "delete the rule group",
                        RuleApi.DELETE_BUNDLE.at(call.argument(0)).query(query));
        String warning = what + call.argument(0) + " will be deleted with all its rules";
        changes.show(WriteResults.raw(changes.send(request, warning, call.argument(0))));
    }

    /** Predicts the groups that PD's regular expression matches. PD reports an invalid one. */
    private static Predicate<String> matcher(String regexp) {
        try {
            return Pattern.compile(regexp).asPredicate();
        } catch (PatternSyntaxException e) {
            return group -> false;
        }
    }

    static CommandNode bundles() {
        CommandNode group =
                CommandNode.group(
                        "rule-bundle", "Shows and replaces rule groups with their rules.");
        ConfigCommand.fromPd(
                        group.subcommand("get", "Shows a group with its rules.", RuleGroups::get))
                .readsBundle()
                .argument("GROUP", "the group id", CompletionSource.RULE_GROUPS)
                .option("--out", "FILE", "write to this file instead of standard output")
                .example(RULES + "rule-bundle get pd");
        group.subcommand(
                        "set",
                        "Uploads one group from a file, replacing its rules.",
                        RuleGroups::setBundle)
                .confirmable()
                .optional(
                        "GROUP",
                        "the group_id that the file must have",
                        CompletionSource.RULE_GROUPS)
                .option("--in", "FILE", "the file to read, default group.json")
                .example(RULES + "rule-bundle set --in group.json");
        group.with(delete("rule-bundle"));
        ConfigCommand.fromPd(
                        group.subcommand(
                                "load", "Downloads all groups to a file.", RuleGroups::load))
                .readsBundle()
                .option("--out", "FILE", "the file to overwrite, default rules.json")
                .example(RULES + "rule-bundle load --out rules.json");
        group.subcommand("save", "Replaces all groups with those in a file.", RuleGroups::save)
                .confirmable()
                .option("--in", "FILE", "the file to read, default rules.json")
                .flag("--partial", "keep the groups that are not in the file")
                .example(RULES + "rule-bundle save --in rules.json --partial");
        return group;
    }

    private static void get(Invocation call) {

        write(call, PlacementRules.fileOr(call, "--out", ""), RuleApi.BUNDLE.at(call.argument(0)));
    }

    private static void load(Invocation call) {
        write(call, PlacementRules.fileOr(call, "--out", "rules.json"), RuleApi.BUNDLES);
    }

    private static void write(Invocation call, String file, Route<?> route) {
        if (file.isEmpty()) {
            ApiCommands.show(call, read(call, route));
            return;
        }
        UserFiles.write(call, "rule group", file, read(call, route).body());
    }

    private static void setBundle(Invocation call) {
        String name = PlacementRules.fileOr(call, "--in", "group.json");
        RuleFile file = new RuleFile(name);
        RuleApi.Bundle bundle = file.bundle();
        String group = bundle.groupId();
        if (!call.arguments().isEmpty() && !call.argument(0).equals(group)) {
            throw CtlException.usage(
                    name + " holds the group '" + group + "', not '" + call.argument(0) + "'",
                    "specify the file with --in; its group_id selects the group");
        }
        RuleChanges changes = new RuleChanges(call);
        changes.deleteGroups(group::equals);
        changes.addBundle(bundle);

        changes.show(
                WriteResults.raw(
                        changes.send(
                                new Request(
                                        "save the rule bundle",
                                        RuleApi.SET_BUNDLE.at(group),
                                        file.text()))));
    }

    private static void save(Invocation call) {
        RuleFile file = new RuleFile(PlacementRules.fileOr(call, "--in", "rules.json"));
        List<RuleApi.Bundle> bundles = file.bundles();
        boolean partial = call.flag("--partial");
        Set<String> named =
                bundles.stream().map(RuleApi.Bundle::groupId).collect(Collectors.toSet());
        RuleChanges changes = new RuleChanges(call);
        changes.deleteGroups(group -> !partial || named.contains(group));
        bundles.forEach(changes::addBundle);
        Route<?> route = RuleApi.SET_BUNDLES.query(partial ? "partial=true" : "");
        changes.show(
                WriteResults.raw(
                        changes.send(new Request("save the rule bundles", route, file.text()))));
    }
}
