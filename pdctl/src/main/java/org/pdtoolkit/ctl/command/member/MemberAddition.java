package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.PeerLinks;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.render.Success;

/** {@code member add}: adds a member to the Raft group and prints how to start it. */
final class MemberAddition {
    private static final String LEARNER = "--learner";
    private static final String IF_NOT_EXISTS = "--if-not-exists";
    private static final String METHOD = Membership.SERVICE + "MemberAdd";
    private static final String EXAMPLE = "pdctl member add pd4 http://10.0.1.14:2380 --learner";

    /** A server rejects additions until its peers have been connected for 5 seconds. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private MemberAddition() {}

    static CommandNode node() {
        return CommandNode.command(
                        "add", "Adds a member and prints how to start it.", MemberAddition::run)
                .needsCluster()
                .schema(Added.class)
                .argument("NAME", "the name that the new member will use")
                .argument(
                        "PEER_URL",
                        "its advertised peer URLs, separated by commas",
                        List.of("http://", "https://"))
                .flag(LEARNER, "add it without a vote, until 'member promote'")
                .flag(IF_NOT_EXISTS, "succeed if this member is there with these peer URLs")
                .about(
                        "A new voter counts towards the quorum before it has"
                                + " started. A learner does not, so a wrong URL does no"
                                + " harm. Repeating the command before the member has"
                                + " started prints the instructions again.",
                        "A member that is started with join needs neither this command nor"
                                + " 'member promote'. It adds itself as a learner, and becomes a"
                                + " voter when it has caught up.")
                .example(EXAMPLE);
    }

    private static void run(Invocation call) {
        String name = name(call.argument(0));
        List<String> urls = PeerUrls.parse(call.argument(1), EXAMPLE);
        boolean learner = call.flag(LEARNER);
        Membership before = Membership.read(call.client(), false);
        Optional<Listed> same =
                before.find(m ->
                        (m.name().equals(name) || !m.started())
                                && Set.copyOf(m.peerUrls()).equals(Set.copyOf(urls)));
        if (same.isPresent()
                && (same.get().started() || call.flag(IF_NOT_EXISTS))
                && isRepeat(call, name, same.get(), before)) {
            return;
        }
        List<RaftApi.PeerLink> joiners = joiners(call.client(), before);
        joiners.forEach(joiner -> checkJoiner(call, joiner, name, urls));
        before = withoutFailed(before, joiners);
        ServerProgram program = ServerProgram.of(call.client());
        Optional<Listed> pending =
                before.find(
                        m -> !m.started() && m.peerUrls().equals(urls) && m.learner() == learner);
        if (pending.isPresent()) {
            WriteWatch.alreadyDone();
            call.show(instructions(program, name, pending.get(), before));
            return;
        }
        before = withoutFailed(Membership.read(call.client(), true), joiners);
        before.members().forEach(member -> requireNoConflict(member, name, urls));
        String what = "add " + name + (learner ? " as a learner" : " as a voter");
        if (call.isDryRun()) {
            before.checkAddition(ClusterHealth.read(call.client()).unhealthyIds());
            if (learner && before.find(Listed::learner).isPresent()) {
                call.note("the cluster already has a learner; by default PD refuses a second one");
            }
        }
        if (!learner && before.voters().size() == 1) {
            call.note(
                    "the cluster has one voter, so it has no quorum from this change until "
                            + name
                            + " starts; "
                            + LEARNER
                            + " avoids that, and so does starting it with join alone");
        }
        GrpcDryRun.stopBefore(
                call,
                what,
                METHOD,
                "{\"peerURLs\":" + Json.compact(urls) + ",\"isLearner\":" + learner + "}");
        ProtoMessage request = new ProtoMessage().with(2, learner ? 1 : 0);
        urls.forEach(url -> request.with(1, url));
        call.show(instructions(program, name, add(call, what, request, before), before));
    }

    /** Handles a member that is there already. Returns false if the list was out of date. */
    private static boolean isRepeat(
            Invocation call, String name, Listed member, Membership before) {
        if (!call.flag(IF_NOT_EXISTS)) {
            // A joining learner has advice of its own.
            if (joiners(call.client(), before).stream()
                    .anyMatch(peer -> peer.memberId().equals(member.id()))) {
                return false;
            }
            throw CtlException.refused(
                    "there is already a member named " + name + ", with these peer URLs",
                    "nothing needs to be added; in a script, pass "
                            + IF_NOT_EXISTS
                            + ". If it has lost its"
                            + " data, repair it with 'pd-node storage repair'");
        }
        if (Membership.read(call.client(), true).find(m -> m.id().equals(member.id())).isEmpty()) {
            return false;
        }
        WriteWatch.alreadyDone();
        Summary added = instructions(ServerProgram.of(call.client()), name, member, before);
        call.show(
                member.started()
                        ? new Summary(
                                name
                                        + " is a member with id "
                                        + MemberView.hex(member.id())
                                        + "; nothing was changed.\n",
                                added.details())
                        : added);
        return true;
    }

    /** Returns the learners that added themselves. Only pd-node marks them. */
    private static List<RaftApi.PeerLink> joiners(PdClient client, Membership members) {
        if (members.find(Listed::learner).isEmpty()) {
            return List.of();
        }
        return PeerLinks.of(client).map(Peers::members).orElse(List.of()).stream()
                .filter(RaftApi.PeerLink::joining)
                .toList();
    }

    /** Rejects the addition if a joining learner has the name or a URL, or else mentions it. */
    private static void checkJoiner(
            Invocation call, RaftApi.PeerLink joiner, String name, List<String> urls) {
        if (joiner.name().equals(name) || !Collections.disjoint(joiner.peerUrls(), urls)) {
            throw CtlException.refused(
                    "the learner at "
                            + String.join(",", joiner.peerUrls())
                            + " has this name or peer URL, and has not completed its join",
                    "start it again with join, which needs no 'member add', or remove it: pdctl"
                            + " member delete id "
                            + joiner.memberId());
        }
        call.note(PeerLinks.describeJoin(joiner));
    }

    /** Leaves out the learners of failed joins, which the server does not count either. */
    private static Membership withoutFailed(Membership all, List<RaftApi.PeerLink> joiners) {
        List<String> failed =
                joiners.stream()
                        .filter(peer -> !peer.connected())
                        .map(RaftApi.PeerLink::memberId)
                        .toList();
        return new Membership(
                all.members().stream().filter(m -> !failed.contains(m.id())).toList());
    }

    private static Listed add(
            Invocation call, String what, ProtoMessage request, Membership before) {
        PdClient client = call.client();
        long start = System.nanoTime();
        for (boolean first = true; ; first = false) {
            try {
                return Listed.of(
                        new GrpcCall(client.connection()).change(what, METHOD, request).message(2));
            } catch (CtlException e) {
                if (e.is(Reason.TOO_MANY_LEARNERS)) {
                    throw e.reworded(
                            ExitCode.REFUSED,
                            e.getMessage(),
                            "promote or delete the existing learner first; 'pdctl"
                                    + " member list' shows it");
                }
                if (!e.is(Reason.UNHEALTHY_CLUSTER) || System.nanoTime() - start > SETTLE_NANOS) {
                    throw e;
                }
            }
            if (first) {
                before.checkAddition(ClusterHealth.read(client).unhealthyIds());
                call.note("waiting until the members have been connected for 5 s");
            }
            client.pause(500);
        }
    }

    /** Rejects an addition after which the new member could not join. */
    private static void requireNoConflict(Listed member, String name, List<String> urls) {
        if (!member.started()) {
            throw CtlException.refused(
                    "the "
                            + (member.learner() ? "learner" : "voter")
                            + " at "
                            + String.join(",", member.peerUrls())
                            + " was added but has not started",
                    "start it first, or remove it: pdctl member delete id " + member.id());
        }
        if (member.name().equals(name)) {
            throw CtlException.refused(
                    "there is already a member named " + name,
                    "choose another name; if " + name + " has moved, run 'pdctl member update'");
        }
        for (String url : urls) {
            boolean peer = member.peerUrls().contains(url);
            if (peer || member.clientUrls().contains(url)) {
                throw CtlException.refused(
                        url + " is the " + (peer ? "peer" : "client") + " URL of " + member.name(),
                        "pass the new member's own peer URL; 'pdctl member list' shows"
                                + " the members");
            }
        }
    }

    private static Summary instructions(
            ServerProgram program, String name, Listed added, Membership before) {
        List<String> join = new ArrayList<>();
        before.voters().forEach(voter -> join.addAll(voter.clientUrls()));
        Map<String, String> config = new LinkedHashMap<>();
        config.put("name", name);
        config.put("advertise-peer-urls", String.join(",", added.peerUrls()));
        config.put("join", String.join(",", join));
        boolean repeated = before.find(m -> m.id().equals(added.id())).isPresent();
        StringBuilder text =
                new StringBuilder(
                        (repeated ? name + " was already added" : "Added " + name)
                                + " as a "
                                + (added.learner() ? "learner" : "voter")
                                + " with id "
                                + MemberView.hex(added.id())
                                + (repeated ? "; nothing was changed.\n" : ".\n"));
        boolean unit = program == ServerProgram.PD_NODE;
        text.append(
                unit
                        ? "In /etc/pd-node/" + name + ".toml on its host"
                        : "In the configuration of its pd-server");
        text.append(", remove initial-cluster and set:\n\n");
        config.forEach(
                (key, value) -> text.append("  " + key + " = " + Json.compact(value) + "\n"));
        text.append("\nSet client-urls and peer-urls too. Then, with an empty data directory:\n\n");
        text.append(
                unit
                        ? "  sudo systemctl enable --now pd-node@" + name + "\n"
                        : "  pd-server --config FILE\n");
        text.append(
                added.learner()
                        ? "  pdctl member promote " + name + "\n"
                        : "  pdctl wait ready --members "
                                + (repeated ? before.members().size() : before.members().size() + 1)
                                + "\n");
        return new Summary(text.toString(), new Added(name, added.id(), added.learner(), config));
    }

    /** Accepts only names that need no quoting in a shell, a file name or a unit name. */
    private static String name(String text) {
        if (!text.matches("[A-Za-z0-9_][A-Za-z0-9_.-]*")) {
            throw CtlException.invalid(
                    text, "member name", "letters, digits, '_', '.' and '-'", EXAMPLE);
        }
        return text;
    }

    @Doc(base = Success.class)
    private record Added(
            String name,
            @Doc("an unsigned 64-bit integer in decimal") String memberId,
            boolean isLearner,
            @Doc("the settings to start the member with") Map<String, String> config) {}
}
