package org.pdtoolkit.ctl.command.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.SchedulingPause;

/** The subcommands of {@code maintenance} that resolve findings of {@code doctor}. */
final class MaintenanceActions {
    private static final String SERVICE = "etcdserverpb.Maintenance/";
    private static final List<String> MARKERS = List.of("snapshot-recovering", "pitr-restore-mode");
    private static final List<String> CHECKERS = SchedulingPause.CHECKERS;

    /** The values of etcd's AlarmType, from 1. */
    private static final List<String> ALARMS = List.of("NOSPACE", "CORRUPT");

    private static final long DEACTIVATE = 2;
    private static final int LOGICAL_BITS = 18;
    private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(5);

    private MaintenanceActions() {}

    static CommandNode addTo(CommandNode group) {
        group.subcommand(
                        "compact",
                        "Discards the key history and frees its space.",
                        MaintenanceActions::compact)
                .printsSuccess()
                .confirmable()
                .about(
                        "Compacts the key-value store to its current revision, then defragments one"
                                + " member at a time. Current values are kept. A watcher that lags"
                                + " behind must start again.")
                .example("pdctl maintenance compact");
        group.subcommand("disarm", "Clears an alarm on all members.", MaintenanceActions::disarm)
                .printsSuccess()
                .argument("ALARM", "NOSPACE or CORRUPT", ALARMS)
                .about(
                        "Remove the cause first, as 'pdctl doctor' says; otherwise the alarm is"
                                + " raised again.")
                .example("pdctl maintenance disarm NOSPACE");
        group.subcommand(
                        "clear-marker",
                        "Clears a marker that a restore left.",
                        MaintenanceActions::clearMarker)
                .printsSuccess()
                .argument("NAME", String.join(" or ", MARKERS), MARKERS)
                .example("pdctl maintenance clear-marker snapshot-recovering");
        group.subcommand(
                        "resume-checker",
                        "Resumes a paused checker.",
                        MaintenanceActions::resumeChecker)
                .printsSuccess()
                .argument("NAME", "the checker, such as rule or merge", CHECKERS)
                .example("pdctl maintenance resume-checker rule");
        group.subcommand(
                        "advance-tso",
                        "Advances timestamps to the leader's clock.",
                        MaintenanceActions::advanceTso)
                .printsSuccess()
                .confirmable()
                .about(
                        "After the clock has jumped ahead, timestamps hardly follow it, because the"
                                + " jump may be a fault. Run this command once you know that the"
                                + " clock is right. It cannot be undone, and is refused if this"
                                + " machine's clock disagrees with the leader's.")
                .example("pdctl maintenance advance-tso");
        return group;
    }

    private static String oneOf(Invocation call, String what, List<String> values) {
        return values.stream()
                .filter(call.argument(0)::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        CtlException.usage(
                                "'"
                                        + call.argument(0)
                                        + "' is not "
                                        + what
                                        + "; expected one of "
                                        + String.join(", ", values),
                                "'pdctl doctor' shows which applies"));
    }

    private static void clearMarker(Invocation call) {
        String name = oneOf(call, "a marker", MARKERS);
        call.client().call("clear the marker", AdminApi.DELETE_MARKER.at(name));
        call.success(Map.of());
    }

    private static void resumeChecker(Invocation call) {
        String name = oneOf(call, "a checker", CHECKERS);
        WriteResults.post(
                call,
                "resume the checker",
                SchedulingApi.PAUSE_CHECKER.at(name),
                Map.of("delay", 0));
    }

    private static MemberStates.Member raftLeader(MemberStates states, String what) {
        return states.raftLeader()
                .orElseThrow(() ->
                        new CtlException(
                                ExitCode.NO_LEADER,
                                "cannot " + what + ": no reachable member is the leader",
                                "run 'pdctl doctor'"));
    }

    private static GrpcCall callsTo(MemberStates.Member member, Connection connection) {
        return new GrpcCall(connection.withEndpoints(member.endpoints()));
    }

    private static void disarm(Invocation call) {
        String name = oneOf(call, "an alarm", ALARMS);
        long type = ALARMS.indexOf(name) + 1L;
        Connection connection = call.settings().connection();
        MemberStates.Member leader = raftLeader(MemberStates.read(connection), "clear the alarm");
        GrpcCall grpc = callsTo(leader, connection);
        List<ProtoMessage> raised =
                grpc.ask(
                                "list the alarms",
                                leader.endpoints().get(0),
                                SERVICE + "Alarm",
                                new ProtoMessage().with(3, type))
                        .messages(2);
        if (raised.isEmpty()) {
            WriteWatch.alreadyDone();
            call.note("the " + name + " alarm is not raised");
        }
        for (ProtoMessage alarm : raised) {
            String json =
                    "{\"action\":\"DEACTIVATE\",\"memberID\":\"%s\",\"alarm\":\"%s\"}"
                            .formatted(Long.toUnsignedString(alarm.number(1)), name);
            GrpcDryRun.stopBefore(call, "clear the alarm", SERVICE + "Alarm", json);
            grpc.change(
                    "clear the alarm",
                    SERVICE + "Alarm",
                    new ProtoMessage().with(1, DEACTIVATE).with(2, alarm.number(1)).with(3, type));
        }
        call.success(Map.of());
    }

    private static void compact(Invocation call) {
        Connection connection = call.client(COMPACTION_TIMEOUT).connection();
        MemberStates states = MemberStates.read(connection);
        MemberStates.Member leader = raftLeader(states, "compact");
        GrpcCall grpc = callsTo(leader, connection);
        long revision =
                grpc.ask(
                                "get the revision",
                                leader.endpoints().get(0),
                                SERVICE + "Status",
                                new ProtoMessage())
                        .message(1)
                        .number(3);
        Confirmation.ask(
                call,
                "this discards the history of all keys before revision " + revision,
                "compact");
        String method = "etcdserverpb.KV/Compact";
        GrpcDryRun.stopBefore(
                call, "compact", method, "{\"revision\":\"" + revision + "\",\"physical\":true}");
        ProtoMessage request = new ProtoMessage().with(1, revision).with(2, 1);
        CtlException.tolerating(
                e -> e.is(Reason.REVISION_COMPACTED),
                () -> grpc.change("compact", method, request));
        // The leader goes last, because etcd serves no requests while it defragments.
        List<MemberStates.Member> order =
                states.reachable().stream()
                        .filter(member -> !member.learner())
                        .sorted(Comparator.comparing(leader::equals))
                        .toList();
        for (MemberStates.Member member : order) {
            call.note("defragmenting " + member.name());
            callsTo(member, connection)
                    .change(
                            "defragment " + member.name(),
                            SERVICE + "Defragment",
                            new ProtoMessage());
        }
        states.members().stream()
                .filter(member -> !order.contains(member))
                .forEach(member ->
                        call.note(
                                member.label()
                                        + " is not defragmented: it is a learner or"
                                        + " unreachable"));
        call.success(Map.of());
    }

    private static void advanceTso(Invocation call) {
        Probe clock =
                raftLeader(
                                MemberStates.read(call.settings().connection()),
                                "advance the timestamps")
                        .probe();
        if (clock.errorMillis() < 0
                || Math.abs(clock.offsetMillis()) > clock.errorMillis() + 1_000) {
            throw CtlException.refused(
                    "cannot advance the timestamps: the leader's clock and this machine's disagree",
                    "correct the clocks first; 'pdctl doctor' shows the offsets");
        }
        Confirmation.ask(call, "timestamps can never be set back", "advance");
        String tso = Long.toUnsignedString(System.currentTimeMillis() << LOGICAL_BITS);
        // force-use-larger ignores a timestamp in the past, and lifts max-gap-reset-ts.
        WriteResults.post(
                call,
                "advance the timestamps",
                AdminApi.RESET_TS,
                Map.of("tso", tso, "force-use-larger", true));
    }
}
