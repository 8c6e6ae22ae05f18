package org.pdtoolkit.ctl.command.region;

import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.Ids;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.keys.KeyspaceKeys;

/** {@code region keyspace id}: lists the regions of a keyspace, or of one table in it. */
final class RegionsOfKeyspace {
    private static final String EXAMPLE = "pdctl region keyspace id 1 table-id 45";

    private RegionsOfKeyspace() {}

    static CommandNode node() {
        CommandNode id =
                RegionCommand.withNoForward(
                                CommandNode.command(
                                                "id",
                                                "Lists the regions of a keyspace.",
                                                RegionsOfKeyspace::run)
                                        .readsBundle())
                        .argument("ID", "the keyspace id")
                        .varargs(
                                "[table-id TABLE] [LIMIT]",
                                "optional table filter and maximum region count",
                                new DependentValues(
                                        List.of("table-id"),
                                        typed ->
                                                typed.size() == 1
                                                        ? List.of("table-id")
                                                        : List.of()))
                        .example("pdctl region keyspace id 1 100", EXAMPLE);
        return CommandNode.group("keyspace", "Lists the regions of a keyspace.").with(id);
    }

    private static void run(Invocation call) {
        int id = KeyspaceKeys.id(call.argument(0), EXAMPLE);
        List<String> words = call.arguments().subList(1, call.arguments().size());
        if (words.size() < 2) {
            String query =
                    words.isEmpty() ? "" : "limit=" + RegionCommand.signedLimit(words.get(0));
            RegionCommand.regions(call, RegionApi.OF_KEYSPACE.at(id).query(query));
            return;
        }
        if (!words.get(0).equals("table-id") || words.size() > 3) {
            throw CtlException.usage(
                    "'"
                            + String.join(" ", words)
                            + "' is not valid after the keyspace id; expected [table-id TABLE]"
                            + " [LIMIT]",
                    "for example: " + EXAMPLE);
        }
        long table = Long.parseLong(Ids.decimal(words.get(1), "table id", EXAMPLE));
        KeyspaceKeys keys = KeyspaceKeys.ofTable(id, table);
        String query =
                "key="
                        + segment(keys.start())
                        + "&end_key="
                        + segment(keys.end())
                        + (words.size() > 2
                                ? "&limit=" + RegionCommand.signedLimit(words.get(2))
                                : "");
        RegionCommand.regions(call, RegionApi.SCAN.query(query));
    }

    private static String segment(String hex) {
        return Keys.urlEncode(HexFormat.of().parseHex(hex));
    }
}
