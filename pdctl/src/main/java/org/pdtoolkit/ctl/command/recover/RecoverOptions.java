package org.pdtoolkit.ctl.command.recover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.model.Inspection;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.units.BomText;

/**
 * The facts that only the user knows. The printed commands repeat them, so no state is stored.
 *
 * @param lost the members, or before a restore the hosts, that will not return
 * @param inspected the files with the output of {@code pd-node storage inspect}
 * @param rejoin the members that must be added again
 * @param backup the snapshot file; {@code null} if none was given
 * @param initialCluster the peer URLs of each member of a restored cluster
 */
public record RecoverOptions(
        List<String> lost,
        List<String> inspected,
        List<Unit> rejoin,
        String backup,
        Map<String, List<String>> initialCluster) {
    public static final RecoverOptions NONE =
            new RecoverOptions(List.of(), List.of(), List.of(), null, Map.of());

    static RecoverOptions of(Invocation call) {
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
            // The plan's commands read the backup later, so it cannot be a pipe.
            requireFile("--backup", backup, Files::isRegularFile);
        }
        return new RecoverOptions(
                items(call, "--lost"),
                call.options("--inspected").stream().distinct().toList(),
                rejoin,
                backup,
                initial);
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

    private static void requireFile(String flag, String name, Predicate<Path> kind) {
        boolean readable;
        try {
            readable = kind.test(Path.of(name)) && Files.isReadable(Path.of(name));
        } catch (InvalidPathException e) {
            readable = false;
        }
        if (!readable) {
            throw CtlException.usage(
                    "invalid " + flag + " '" + name + "': expected a readable file",
                    "copy the file to this machine first");
        }
    }

    /** Reads the files of {@code --inspected}. Call once, because a file may be a pipe. */
    List<Observed> readInspected(Invocation call) {
        return inspected.stream()
                .map(file -> directory(file, inspection(UserFiles.expandHome(call, file))))
                .toList();
    }

    private static Observed directory(String file, Inspection facts) {
        Inspection.Identity identity = facts.identity();
        long commit = facts.hardState() == null ? 0 : facts.hardState().commit();
        MemberReport report =
                new MemberReport(
                        file,
                        new MemberIdentity(
                                identity.name(),
                                Long.toUnsignedString(identity.memberId()),
                                MemberIdentity.known(Long.toUnsignedString(identity.clusterId())),
                                "",
                                MemberIdentity.History.of(identity.history()),
                                List.of(),
                                List.of()),
                        new MemberStates.Status(
                                MemberStates.Role.UNREACHABLE,
                                "",
                                0,
                                commit,
                                facts.applied().index(),
                                null),
                        false,
                        facts.members().stream().map(RecoverOptions::listed).toList(),
                        null,
                        null);
        long term = Math.max(facts.log().lastTerm(), facts.log().baseTerm());
        return new Observed(
                report,
                new Observations.Log(term, facts.log().lastIndex(), commit),
                Observations.Service.NONE,
                identity.removed());
    }

    private static MemberReport.Listed listed(Inspection.Member member) {
        return new MemberReport.Listed(
                Long.toUnsignedString(member.memberId()),
                member.name(),
                member.peerUrls(),
                member.clientUrls(),
                member.role().equals("learner"));
    }

    private static Inspection inspection(String file) {
        requireFile("--inspected", file, path -> !Files.isDirectory(path));
        Inspection facts;
        try {
            facts = Json.read(Inspection.class, BomText.read(Path.of(file)));
        } catch (CtlException | IOException e) {
            facts = null;
        }
        if (facts == null || facts.identity() == null) {
            throw CtlException.usage(
                    file + " does not describe a member's data directory",
                    "write it with 'pd-node storage inspect DIR --format json'; a"
                            + " directory for which that fails cannot be used");
        }
        return facts;
    }

    /** Returns a flag with its value, quoted and with a leading space. */
    static String flag(String name, String value) {
        return " " + name + " " + ShellCommands.quoted(value);
    }

    RecoverOptions withLost(List<String> names) {
        return new RecoverOptions(names, inspected, rejoin, backup, initialCluster);
    }

    /** Returns the actions that inspect stopped members, and run again with the results. */
    List<Action> inspect(List<Unit> units) {
        List<Action> actions = new ArrayList<>();
        Set<String> files = new LinkedHashSet<>(inspected);
        for (Unit unit : units) {
            String file = "./" + unit.name().replace('/', '_') + ".json";
            actions.add(new Action.Inspect(unit, file));
            files.add(file);
        }
        actions.add(
                new Action.Rerun(
                        new RecoverOptions(
                                lost, List.copyOf(files), rejoin, backup, initialCluster)));
        return actions;
    }

    RecoverOptions withBackup(String file, Map<String, List<String>> members) {
        return new RecoverOptions(lost, inspected, rejoin, file, members);
    }

    /** Returns the options for a backup that is newer than the inspected directories. */
    RecoverOptions forRestoreOf(String file, Map<String, List<String>> members) {
        return new RecoverOptions(lost, List.of(), List.of(), file, members);
    }

    /** Returns the options as flags, each with a leading space. */
    String flags() {
        StringBuilder flags = new StringBuilder();
        if (!lost.isEmpty()) {
            flags.append(flag("--lost", String.join(",", lost)));
        }
        inspected.forEach(file -> flags.append(flag("--inspected", file)));
        if (!rejoin.isEmpty()) {
            List<String> units = rejoin.stream().map(u -> u.name() + "=" + u.host()).toList();
            flags.append(flag("--rejoin", String.join(",", units)));
        }
        if (backup != null) {
            List<String> members = new ArrayList<>();
            initialCluster.forEach((name, urls) -> urls.forEach(u -> members.add(name + "=" + u)));
            flags.append(flag("--backup", backup));
            flags.append(flag("--initial-cluster", String.join(",", members)));
        }
        return flags.toString();
    }
}
