package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.model.MemberHealth;
import org.pdtoolkit.ctl.render.Table;

/** {@code health}: shows which members are healthy and whether they form a majority. */
public final class HealthCommand {
    private static final String STRICT = "--strict";

    private HealthCommand() {}

    public static CommandNode node() {
        return CommandNode.command("health", "Shows which members are healthy.", HealthCommand::run)
                .flag(STRICT, "exit with 9 if some members are unhealthy but a majority is up")
                .about(
                        "A member is healthy if it responds to the member that pdctl"
                                + " connects to. Exits with 6 if the healthy members are not a"
                                + " majority, because the cluster then cannot allocate timestamps.")
                .example("pdctl health", "pdctl health --strict || echo unhealthy");
    }

    private static void run(Invocation call) {
        Response answer = call.client().get("get the member health", MemberHealth.PATH);
        call.show(new TabularResponse(answer.body().strip() + "\n", HealthCommand::columns));
        // Avoid loading the JSON parser in the common case that all members are healthy.
        if (answer.body().contains("false")) {
            failIfUnhealthy(Json.parse(answer.body()), call.flag(STRICT));
        }
    }

    private static void failIfUnhealthy(Object tree, boolean strict) {
        List<MemberHealth> members = MemberHealth.list(tree);
        List<String> ill =
                members.stream().filter(one -> !one.healthy()).map(MemberHealth::name).toList();
        boolean majority = 2 * ill.size() < members.size();
        if (ill.isEmpty() || majority && !strict) {
            return;
        }
        String text = ill.size() + " of " + members.size() + " members are not healthy: ";
        throw new CtlException(
                majority ? ExitCode.PARTIAL : ExitCode.NO_LEADER,
                text
                        + String.join(", ", ill)
                        + (majority ? "" : "; the healthy members are not a majority"),
                majority
                        ? "'pdctl doctor' shows why, and what to do"
                        : "start these members; if they are lost for good, run 'pdctl recover'");
    }

    private static Table columns(Object tree) {
        List<List<String>> rows = new ArrayList<>();
        List<MemberHealth> members = new ArrayList<>(MemberHealth.list(tree));
        members.sort(Comparator.comparing(MemberHealth::name));
        for (MemberHealth member : members) {
            rows.add(
                    List.of(
                            member.name(),
                            member.healthy() ? "healthy" : "UNHEALTHY",
                            MemberView.urls(member.clientUrls())));
        }
        return new Table(List.of("NAME", "HEALTH", "CLIENT URLS"), rows);
    }
}
