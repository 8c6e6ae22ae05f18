package org.pdtoolkit.ctl.command.member;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.Table;

/** {@code health}: shows which members are healthy and whether they form a majority. */
public final class HealthCommand {
    private static final String STRICT = "--strict";
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 300;

    private HealthCommand() {}

    public static CommandNode node() {
        return CommandNode.command("health", "Shows which members are healthy.", HealthCommand::run)
                .collectedWithoutLeader()
                .flag(STRICT, "exit with 9 if some members are unhealthy but a majority is up")
                .about(
                        "Asks each member whether it reaches the leader, and how many log entries"
                                + " it is behind. A member that pdctl cannot reach is healthy if"
                                + " it responds to a member that has a leader.",
                        "Exits with 6 if the healthy voters are not a majority, because the"
                                + " cluster then cannot allocate timestamps. Waits up to 10s for"
                                + " an election first.")
                .example("pdctl health", "pdctl health --strict || echo unhealthy");
    }

    private static void run(Invocation call) {
        Optional<ClusterHealth> reported = assess(call.client());
        String body =
                reported.isPresent() ? body(call.client(), reported.get()) : pings(call.client());
        Supplier<ClusterHealth> health =
                () ->
                        reported.orElseGet(
                                () -> ClusterHealth.ofPings(Json.read(MemberApi.HEALTH, body)));
        call.show(new TabularResponse(body.strip() + "\n", tree -> table(health.get())));
        failIfUnhealthy(health.get(), call.flag(STRICT));
    }

    /** Assesses the members again if they may be in the middle of a leader change. */
    private static Optional<ClusterHealth> assess(PdClient client) {
        Connection connection = client.connection();
        Optional<ClusterHealth> first = ClusterHealth.readIfReported(connection);
        if (first.isEmpty()
                || connection.isOffline()
                || !first.get().majorityResponds()
                || first.get().unhealthy().stream().noneMatch(MemberStates.Member::responds)) {
            return first;
        }
        client.pause(POLL_MILLIS);
        return Poller.until(
                client,
                Collections.min(List.of(ELECTION_WAIT, connection.timeout())),
                POLL_MILLIS,
                () -> ClusterHealth.readIfReported(connection),
                health -> health.isEmpty() || health.get().hasQuorum());
    }

    private static String pings(PdClient client) {
        return client.call("get the member health", MemberApi.HEALTH).body();
    }

    /** Returns PD's own response if it agrees with the assessment, or else one of the same form. */
    private static String body(PdClient client, ClusterHealth health) {
        List<MemberHealth> entries =
                health.members().stream()
                        .sorted(Comparator.comparing(member -> new BigInteger(member.id())))
                        .map(m ->
                                new MemberHealth(
                                        m.name(),
                                        Long.parseUnsignedLong(m.id()),
                                        m.clientUrls(),
                                        m.healthy()))
                        .toList();
        if (health.hasQuorum()) {
            // On pd-server, this request also fails if Raft has a leader but PD has none.
            String body = pings(client.preferring(health.endpoints()));
            if (Set.copyOf(Json.read(MemberApi.HEALTH, body)).equals(Set.copyOf(entries))) {
                return body;
            }
        }
        return Json.pretty(
                entries.stream()
                        .map(one ->
                                one.clientUrls().isEmpty()
                                        ? new MemberHealth(
                                                one.name(), one.memberId(), null, one.health())
                                        : one)
                        .toList());
    }

    private static void failIfUnhealthy(ClusterHealth health, boolean strict) {
        List<String> ill = health.unhealthy().stream().map(MemberStates.Member::label).toList();
        if (ill.isEmpty() || (health.hasQuorum() && !strict)) {
            return;
        }
        String text =
                "%s of %s members are not healthy: %s"
                        .formatted(ill.size(), health.members().size(), String.join(", ", ill));
        if (health.hasQuorum()) {
            throw new CtlException(
                    ExitCode.PARTIAL, text, "'pdctl doctor' shows why, and what to do");
        }
        String silent =
                health.members().stream()
                        .filter(member -> !member.responds())
                        .map(MemberStates.Member::label)
                        .collect(Collectors.joining(", "));
        throw new CtlException(
                ExitCode.NO_LEADER,
                text + "; the healthy members are not a majority",
                health.majorityResponds()
                        ? "a majority is running: check that the members can reach each other's"
                                + " peer URLs, and run 'pdctl doctor'"
                        : "start " + silent + "; if they are lost for good, run 'pdctl recover'");
    }

    private static Table table(ClusterHealth health) {
        List<String> header = new ArrayList<>(List.of("NAME", "HEALTH", "CLIENT URLS"));
        boolean detailed = !health.endpoints().isEmpty();
        if (detailed) {
            header.addAll(List.of("RESPONDS", "REACHES LEADER", "BEHIND"));
        }
        List<List<String>> rows = new ArrayList<>();
        for (MemberStates.Member member : health.members()) {
            List<String> row =
                    List.of(
                            member.name(),
                            member.healthy() ? "healthy" : "UNHEALTHY",
                            MemberView.urls(member.clientUrls()),
                            member.responds() ? "yes" : "no",
                            member.reachesLeader().map(yes -> yes ? "yes" : "no").orElse("unknown"),
                            Objects.toString(member.lag(), "-"));
            rows.add(row.subList(0, header.size()));
        }
        return new Table(header, rows);
    }
}
