package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.MemberReport.Listed;

/** {@code member promote}: makes a learner a voter, once it has started and caught up. */
final class MemberPromotion {

    private static final String METHOD = Membership.SERVICE + "MemberPromote";
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 500;

    private MemberPromotion() {}

    static CommandNode node() {
        return CommandNode.command(
                        "promote", "Makes a learner a voting member.", MemberPromotion::run)
                .printsSuccess()
                .argument("NAME", "the learner's name", CompletionSource.LEARNERS)
                .option(Poller.WAIT, "DURATION", "how long to wait for it to catch up, default 2m")
                .example("pdctl member promote pd4");
    }

    private static void run(Invocation call) {
        String name = call.argument(0);
        Set<String> reported = new HashSet<>();
        String obstacle =
                Poller.until(
                        call.client(),
                        Poller.limit(call, DEFAULT_WAIT),
                        POLL_MILLIS,
                        () -> promote(call, name),
                        why -> {
                            boolean over = why.isEmpty() || call.isDryRun();
                            if (!over && reported.add(why)) {
                                call.note(why + "; waiting");
                            }
                            return over;
                        });
        if (!obstacle.isEmpty()) {
            throw CtlException.refused(
                    "cannot promote " + name + ": " + obstacle,
                    "check that the learner is running and read its log, or raise --wait");
        }
        call.success(Map.of("name", name));
    }

    /** Tries the promotion once. Returns why it has to wait, or an empty string on success. */
    private static String promote(Invocation call, String name) {
        PdClient client = call.client();
        Membership membership = Membership.read(client, true);
        Optional<Listed> found = membership.find(m -> m.started() && m.name().equals(name));
        if (found.isEmpty()) {
            // A member has no name until it has started.
            return membership
                    .find(m -> m.learner() && !m.started())
                    .map(m ->
                            "the learner at " + String.join(",", m.peerUrls()) + " has not started")
                    .orElseThrow(() -> LeaderTransfer.unknownMember(call, name));
        }
        String id = found.get().id();
        if (!found.get().learner()) {
            WriteWatch.alreadyDone();
            call.note(name + " is already a voter");
            return "";
        }
        // The leader accepts a learner that died after it caught up, which would weaken the quorum.
        if (Membership.unhealthyIds(client).contains(id)) {
            return name + " is not healthy";
        }
        GrpcDryRun.stopBefore(call, "promote " + name, METHOD, "{\"ID\":\"" + id + "\"}");
        try {
            new GrpcCall(client.connection())
                    .change(
                            "promote " + name,
                            METHOD,
                            new ProtoMessage().with(1, Long.parseUnsignedLong(id)));
            return "";
        } catch (CtlException e) {
            if (e.is(Reason.LEARNER_BEHIND)) {
                return name + " has not caught up with the leader";
            }
            throw e;
        }
    }
}
