package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.command.member.RunningMembers.Running;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.PeerLinks;
import org.pdtoolkit.ctl.render.Success;

/**
 * {@code member update}: stores new peer URLs for members. Members that already run at their new
 * URLs are first announced to the others, so that a cluster that the move has left without a quorum
 * forms one again. Every step can be repeated.
 */
final class MemberUpdate {
    private static final String PEER_URLS = "--peer-urls";
    private static final String ALL = "--all";
    private static final String METHOD = Membership.SERVICE + "MemberUpdate";
    private static final String EXAMPLE =
            "pdctl member update pd3 --peer-urls http://10.0.1.23:2380";
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_MILLIS = 250;

    private final Invocation call;
    private final RunningMembers running;
    private final Membership listed;

    /** The peer URLs that the member list must have in the end, by member id. */
    private final Map<String, List<String>> wanted = new LinkedHashMap<>();

    /** The members that already run with their wanted URLs. */
    private final List<Running> arrived = new ArrayList<>();

    private MemberUpdate(Invocation call) {
        this.call = call;
        running = RunningMembers.find(call.settings().connection());
        listed =
                running.all().isEmpty()
                        ? Membership.read(call.client(), false)
                        : Membership.of(running.all().get(0).view());
    }

    static CommandNode node() {
        return CommandNode.command(
                        "update", "Changes the peer URLs of members that move.", MemberUpdate::run)
                .needsCluster()
                .schema(Updated.class)
                .confirmable()
                .optional("NAME", "the member name", CompletionSource.MEMBERS)
                .option(PEER_URLS, "URLS", "its new advertised peer URLs, separated by commas")
                .flag(ALL, "store the peer URLs that the responding members are configured with")
                .about(
                        "Members dial each other at the peer URLs in the member list. A new"
                                + " advertise-peer-urls does not change that list. Client URLs"
                                + " need no command.",
                        "Restart the members at their new addresses, and pass their new client"
                                + " URLs with -u. --all also works if the move has cost the quorum,"
                                + " and can be repeated.",
                        "Refuses an update that would cost the quorum, and one for a member that"
                                + " runs twice.")
                .example(EXAMPLE, "pdctl -u 10.0.1.21:2379,10.0.1.22:2379 member update --all");
    }

    private static void run(Invocation call) {
        boolean named = !call.arguments().isEmpty();
        if (named == call.flag(ALL) || named != (call.option(PEER_URLS) != null)) {
            throw CtlException.usage(
                    "expected either NAME and " + PEER_URLS + ", or " + ALL,
                    "for example: " + EXAMPLE);
        }
        List<String> urls = named ? PeerUrls.parse(call.option(PEER_URLS), EXAMPLE) : List.of();
        MemberUpdate update = new MemberUpdate(call);
        if (named) {
            update.planOne(call.argument(0), urls);
        } else {
            update.planAll();
        }
        update.check();
        update.review(named ? call.argument(0) : "all");
        WriteWatch.alreadyDone();
        update.apply();
    }

    private void planOne(String name, List<String> urls) {
        Listed member =
                listed.find(m -> m.name().equals(name))
                        .orElseThrow(() ->
                                CtlException.notFound(
                                        "there is no member named " + name,
                                        "'pdctl member list' lists the members"));
        wanted.put(member.id(), urls);
        running.withId(member.id())
                .filter(process -> process.configuredUrls().equals(urls))
                .ifPresent(arrived::add);
        if (arrived.isEmpty() && !changes(listed).isEmpty()) {
            Set<String> unhealthy = unhealthyIds();
            listed.checkUpdate(member, unhealthy);
            call.note(name + " is not known to run at " + String.join(",", urls) + " yet");
        }
    }

    /**
     * Returns the members that do not respond, know no leader, or do not run at their stored URLs.
     * The latter keep their open connections, but cannot be dialled again.
     */
    private Set<String> unhealthyIds() {
        Set<String> ids = new HashSet<>(Membership.unhealthyIds(call.client()));
        running.all().stream()
                .filter(process -> !process.view().hasLeader())
                .forEach(process -> ids.add(process.view().memberId()));
        for (Listed member : listed.members()) {
            running.withId(member.id())
                    .map(process -> Set.copyOf(process.configuredUrls()))
                    .filter(configured -> !configured.equals(Set.copyOf(member.peerUrls())))
                    .ifPresent(configured -> ids.add(member.id()));
        }
        return ids;
    }

    private void planAll() {
        if (running.all().isEmpty()) {
            throw CtlException.refused(
                    "no member reports its configured peer URLs, which needs pd-node",
                    "update one member at a time: " + EXAMPLE);
        }
        for (Listed member : listed.members()) {
            Optional<Running> process = running.withId(member.id());
            process.ifPresent(arrived::add);
            process.ifPresent(found -> wanted.put(member.id(), found.configuredUrls()));
            if (process.isEmpty()) {
                call.note(
                        member.label()
                                + " does not report its peer URLs and is left as it is; if it has"
                                + " moved, repeat the command with its new client URL in -u");
            }
        }
    }

    private void check() {
        requireQuorum();
        arrived.stream()
                .filter(process -> isOutdatedAnywhere(process.view().memberId()))
                .forEach(running::requireOnlyProcess);
        for (Listed member : listed.members()) {
            List<String> own = wanted.getOrDefault(member.id(), member.peerUrls());
            wanted.forEach((id, urls) -> {
                if (!id.equals(member.id()) && !Collections.disjoint(urls, own)
                        || !Collections.disjoint(urls, member.clientUrls())) {
                    throw CtlException.refused(
                            String.join(",", urls) + " is in use by " + member.label(),
                            "each member needs its own peer URLs");
                }
            });
        }
    }

    private void requireQuorum() {
        List<String> missing =
                listed.voters().stream()
                        .filter(voter -> running.withId(voter.id()).isEmpty())
                        .map(Listed::label)
                        .toList();
        if (!running.all().isEmpty()
                && !running.all().get(0).view().hasLeader()
                && 2 * missing.size() >= listed.voters().size()) {
            throw CtlException.refused(
                    "there is no leader, and no quorum without " + String.join(", ", missing),
                    "start these members and pass their client URLs with -u; if they are lost, run"
                            + " 'pdctl recover'");
        }
    }

    private boolean isOutdatedAnywhere(String id) {
        return running.all().stream()
                .flatMap(process -> process.view().peer(id).stream())
                .anyMatch(peer -> !peer.isStoredAs(wanted.get(id)));
    }

    /** Returns the members whose entries differ from the wanted URLs. */
    private List<Listed> changes(Membership membership) {
        return membership.members().stream()
                .filter(member -> wanted.containsKey(member.id()))
                .filter(m -> !Set.copyOf(m.peerUrls()).equals(Set.copyOf(wanted.get(m.id()))))
                .toList();
    }

    private String describe(Listed member) {
        return "%s from %s to %s"
                .formatted(
                        member.label(),
                        String.join(",", member.peerUrls()),
                        String.join(",", wanted.get(member.id())));
    }

    /** Ends a dry run, or asks for confirmation. */
    private void review(String expected) {
        List<Listed> changes = changes(listed);
        if (changes.isEmpty()) {
            return;
        }
        String moves = String.join("; ", changes.stream().map(this::describe).toList());
        if (call.isDryRun()) {
            call.note("the peer URLs would change: " + moves);
            Listed first = changes.get(0);
            GrpcDryRun.stopBefore(
                    call,
                    "update " + first.label(),
                    METHOD,
                    "{\"ID\":\"%s\",\"peerURLs\":%s}"
                            .formatted(first.id(), Json.compact(wanted.get(first.id()))));
        }
        Confirmation.ask(call, "the peer URLs will change: " + moves, expected);
    }

    private void apply() {
        if (!call.isDryRun()) {
            redirect();
            store();
            await("every member to have a leader and the new URLs", this::lagging);
        }
        StringBuilder text = new StringBuilder();
        List<Moved> updated = new ArrayList<>();
        for (Listed member : changes(listed)) {
            text.append("Updated ").append(describe(member)).append(".\n");
            updated.add(
                    new Moved(
                            member.name(),
                            member.id(),
                            member.peerUrls(),
                            wanted.get(member.id())));
        }
        call.show(
                new Summary(
                        updated.isEmpty()
                                ? "The stored peer URLs are up to date.\n"
                                : text.toString(),
                        new Updated(updated)));
    }

    private void redirect() {
        Map<String, String> urls = new LinkedHashMap<>();
        arrived.forEach(
                at -> urls.put(at.view().memberId(), String.join(",", at.configuredUrls())));
        if (urls.keySet().stream().anyMatch(this::isOutdatedAnywhere)) {
            running.all()
                    .forEach(process ->
                            process.client()
                                    .call(
                                            new Request(
                                                            "announce the new peer URLs",
                                                            RaftApi.REDIRECT_PEERS,
                                                            Json.compact(urls))
                                                    .local()
                                                    .withHeader(
                                                            "PD-Member-ID",
                                                            process.view().memberId())));
        }
    }

    /** Stores the URLs through Raft, one member at a time. */
    private void store() {
        PdClient client = call.client();
        List<Endpoint> voters =
                running.all().stream()
                        .filter(process -> !process.self().isLearner())
                        .map(Running::endpoint)
                        .toList();
        if (!voters.isEmpty()) {
            await("a leader", this::leaderless);
            client = new PdClient(call.settings().connection().withEndpoints(voters));
        }
        Membership current = Membership.read(client, true);
        while (!changes(current).isEmpty()) {
            List<Listed> changes = changes(current);
            Optional<Listed> free =
                    changes.stream().filter(member -> isFree(member, changes)).findFirst();
            Listed next = free.orElse(changes.get(0));
            // Members that have swapped addresses need a step through a URL that is not in use.
            List<String> urls =
                    free.isPresent()
                            ? wanted.get(next.id())
                            : List.of("http://moving-" + next.id() + ".invalid:2380");
            ProtoMessage request = new ProtoMessage().with(1, Long.parseUnsignedLong(next.id()));
            urls.forEach(url -> request.with(2, url));
            new GrpcCall(client.connection()).change("update " + next.label(), METHOD, request);
            current = Membership.read(client, true);
        }
    }

    private boolean isFree(Listed member, List<Listed> others) {
        return others.stream()
                .filter(other -> other != member)
                .allMatch(other -> Collections.disjoint(other.peerUrls(), wanted.get(member.id())));
    }

    /** Returns no names if any member knows a leader, and otherwise all names. */
    private List<String> leaderless() {
        boolean led =
                running.all().stream()
                        .flatMap(process -> PeerLinks.of(process.client()).stream())
                        .anyMatch(Peers::hasLeader);
        return led ? List.of() : running.all().stream().map(at -> at.self().label()).toList();
    }

    private List<String> lagging() {
        return arrived.stream()
                .filter(process -> PeerLinks.of(process.client()).filter(this::isCurrent).isEmpty())
                .map(process -> process.self().label())
                .toList();
    }

    private boolean isCurrent(Peers view) {
        return view.hasLeader()
                && view.members().stream()
                        .filter(peer -> wanted.containsKey(peer.memberId()))
                        .allMatch(peer -> peer.isStoredAs(wanted.get(peer.memberId())));
    }

    private void await(String what, Supplier<List<String>> pending) {
        long start = System.nanoTime();
        List<String> names = pending.get();
        for (int round = 0; !names.isEmpty(); round++, names = pending.get()) {
            if (System.nanoTime() - start > WAIT_NANOS) {
                throw new CtlException(
                        ExitCode.PARTIAL,
                        "timed out waiting for " + what + ": " + String.join(", ", names),
                        "check in the members' logs that they reach each other's new peer URLs,"
                                + " then run 'pdctl member update --all' with all client URLs in"
                                + " -u");
            }
            if (round == 2) {
                call.note("waiting for " + what);
            }
            call.client().pause(POLL_MILLIS);
        }
    }

    @Doc(base = Success.class)
    private record Updated(List<Moved> updated) {}

    private record Moved(
            String name, String memberId, List<String> previousPeerUrls, List<String> peerUrls) {}
}
