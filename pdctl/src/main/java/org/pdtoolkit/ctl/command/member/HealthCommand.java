package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Tabled;
import org.pdtoolkit.ctl.client.Answer;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;

/** {@code health}: which members answer, and whether they are enough. */
public final class HealthCommand {
    private static final String STRICT = "--strict";

    private HealthCommand() {}

    public static Node node() {
        return Node.command("health", "Shows which members are healthy.", HealthCommand::run)
                .flag(STRICT, "exit with 9 when only some of the members are healthy")
                .about(
                        "A member is healthy when it answers the one asked. Without a majority of"
                                + " healthy members the exit code is 6: such a cluster gives out no"
                                + " timestamps.")
                .example("pdctl health", "pdctl health --strict || echo look after it");
    }

    private static void run(Invocation call) {
        Answer answer = call.client().get("get the health of the members", "/pd/api/v1/health");
        call.show(new Tabled(answer.body().strip() + "\n", HealthCommand::columns));
        // A quick look before JSON is loaded: most of the time all is well.
        if (answer.body().contains("false")) {
            judge(Json.parse(answer.body()), call.flag(STRICT));
        }
    }

    private static void judge(Object tree, boolean strict) {
        List<?> members = tree instanceof List<?> list ? list : List.of();
        List<String> ill = new ArrayList<>();
        for (Object member : members) {
            if (!isHealthy(member)) {
                ill.add(Json.text(member, "name"));
            }
        }
        boolean majority = 2 * ill.size() < members.size();
        if (ill.isEmpty() || majority && !strict) {
            return;
        }
        String text = ill.size() + " of " + members.size() + " members are not healthy: ";
        throw new CtlException(
                majority ? ExitCode.PARTIAL : ExitCode.NO_LEADER,
                text + String.join(", ", ill) + (majority ? "" : "; the others are no majority"),
                "are these servers running, and can they reach each other?");
    }

    private static boolean isHealthy(Object member) {
        return "true".equals(Json.text(member, "health"));
    }

    private static Table columns(Object tree) {
        List<List<String>> rows = new ArrayList<>();
        if (tree instanceof List<?> list) {
            List<Object> members = new ArrayList<>(list);
            members.sort(Comparator.comparing(member -> Json.text(member, "name")));
            for (Object member : members) {
                rows.add(
                        List.of(
                                Json.text(member, "name"),
                                isHealthy(member) ? "healthy" : "UNHEALTHY",
                                MemberView.urls(Json.list(member, "client_urls"))));
            }
        }
        return new Table(List.of("NAME", "HEALTH", "CLIENT URLS"), rows);
    }
}
