package org.pdtoolkit.ctl.command.recover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.BomText;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/**
 * The facts that only the user knows. The printed commands repeat them, so no state is stored.
 *
 * @param lost the members that will not return
 * @param inspected the parsed output of {@code pd-node storage inspect}, by file name
 * @param rejoin the members that must be added again
 * @param backup the snapshot file; {@code null} if none was given
 * @param initialCluster the peer URLs of each member of a restored cluster
 */
record RecoverOptions(
        List<String> lost,
        Map<String, Object> inspected,
        List<Unit> rejoin,
        String backup,
        Map<String, List<String>> initialCluster) {

    static RecoverOptions of(Invocation call) {
        Map<String, Object> inspected = new LinkedHashMap<>();
        for (String file : call.options("--inspected")) {
            inspected.put(file, inspection(UserFiles.expandHome(call, file)));
        }
        List<Unit> rejoin = new ArrayList<>();
        pairs(call, "--rejoin", "NAME=HOST", "[\\w:][\\w.:-]*|")
                .forEach((name, hosts) -> rejoin.add(new Unit(name, hosts.get(0))));
        Map<String, List<String>> initial =
                pairs(
                        call,
                        "--initial-cluster",
                        "NAME=PEER_URL",
                        "https?://[\\w\\[][\\w.:\\]-]*:\\d+");
        String backup = call.option("--backup");
        if ((backup == null) != initial.isEmpty()) {
            throw CtlException.usage(
                    "--backup and --initial-cluster must be given together",
                    "for example: pdctl recover --backup pd.snapshot --initial-cluster"
                            + " pd1=http://10.0.1.11:2380");
        }
        if (backup != null) {
            backup = UserFiles.expandHome(call, backup);
            requireFile("--backup", backup);
        }
        return new RecoverOptions(items(call, "--lost"), inspected, rejoin, backup, initial);
    }

    private static List<String> items(Invocation call, String flag) {
        return call.options(flag).stream()
                .flatMap(value -> List.of(value.split(",", -1)).stream())
                .map(String::strip)
                .distinct()
                .toList();
    }

    private static Map<String, List<String>> pairs(
            Invocation call, String flag, String form, String valuePattern) {
        Map<String, List<String>> pairs = new LinkedHashMap<>();
        for (String item : items(call, flag)) {
            String[] pair = item.split("=", 2);
            if (pair.length < 2
                    || !pair[0].matches("[^/.][^/]*")
                    || !pair[1].matches(valuePattern)) {
                throw CtlException.usage(
                        "invalid " + flag + " '" + item + "': expected " + form,
                        "separate several members with commas");
            }
            pairs.computeIfAbsent(pair[0], name -> new ArrayList<>()).add(pair[1]);
        }
        return pairs;
    }

    private static void requireFile(String flag, String name) {
        boolean readable;
        try {
            readable = Files.isRegularFile(Path.of(name)) && Files.isReadable(Path.of(name));
        } catch (InvalidPathException e) {
            readable = false;
        }
        if (!readable) {
            throw CtlException.usage(
                    "invalid " + flag + " '" + name + "': expected a readable file",
                    "copy the file to this machine first");
        }
    }

    private static Object inspection(String file) {
        requireFile("--inspected", file);
        Object tree;
        try {
            tree = Json.parse(BomText.read(Path.of(file)));
        } catch (CtlException | IOException e) {
            tree = null;
        }
        if (Json.text(Json.field(tree, "identity"), "member_id").isEmpty()
                || !Json.text(Json.field(tree, "log"), "last_index").matches("\\d+")) {
            throw CtlException.usage(
                    file + " does not describe a member's data directory",
                    "write it with 'pd-node storage inspect DIR --format json'; a"
                            + " directory for which that fails cannot be used");
        }
        return tree;
    }

    /** Returns a flag with its value, quoted and with a leading space. */
    static String flag(String name, String value) {
        return " " + name + " " + ShellCommands.quoted(value);
    }

    /** Returns the {@code --rejoin} flag for the members, or an empty string if there are none. */
    static String rejoinFlag(List<Unit> units) {
        String value =
                units.stream().map(u -> u.name() + "=" + u.host()).collect(Collectors.joining(","));
        return units.isEmpty() ? "" : flag("--rejoin", value);
    }

    String inspectedFlags() {
        return inspected.keySet().stream()
                .map(file -> flag("--inspected", file))
                .collect(Collectors.joining());
    }
}
