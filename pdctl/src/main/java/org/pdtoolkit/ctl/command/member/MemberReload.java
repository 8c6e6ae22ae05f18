package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AdminApi.Reload;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Member;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.Table;

/** {@code member reload}: makes members reread their configuration files and certificates. */
final class MemberReload {

    /** The failures through a proxy that say more than that the member is unreachable. */
    private static final Set<ExitCode> CONCLUSIVE =
            Set.of(ExitCode.REFUSED, ExitCode.PERMISSION, ExitCode.UNKNOWN_OUTCOME);

    /**
     * The result for one member.
     *
     * @param report the member's response; null if the reload failed
     * @param failure null if the reload succeeded
     */
    private record Outcome(String name, String result, Reload report, CtlException failure) {
        Row json() {
            Reload done = report == null ? new Reload(List.of(), List.of(), List.of()) : report;
            return new Row(
                    name,
                    result,
                    done.applied(),
                    done.needsRestart(),
                    done.warnings(),
                    failure == null ? null : failure.getMessage());
        }
    }

    /** What is printed for one member. */
    @Doc("One entry for each member, also with --dry-run.")
    private record Row(
            String name,
            @Doc(
                            value = "valid: success of --dry-run; unknown: response lost",
                            oneOf =
                                    "reloaded, valid, rejected, unsupported,"
                                            + " unreachable, unknown, failed")
                    String result,
            @Doc("the changed options, and 'certificates' for TLS files") List<String> applied,
            @Doc("the options that take effect at the next start") List<String> needsRestart,
            List<String> warnings,
            @Doc(type = "string, null") String error) {}

    private final Connection connection;
    private final boolean dryRun;

    /** The addresses that the user gave and no member advertises: proxies or forwarded ports. */
    private final List<Endpoint> indirect;

    private MemberReload(Connection connection, boolean dryRun, List<Member> members) {
        this.connection = connection;
        this.dryRun = dryRun;
        indirect = new ArrayList<>(connection.endpoints());
        members.forEach(member -> indirect.removeAll(endpoints(member)));
    }

    static CommandNode node() {
        return CommandNode.command(
                        "reload",
                        "Reloads the roles, certificates and log level of members.",
                        MemberReload::run)
                .needsCluster()
                .schema(Row[].class)
                .varargs("NAME...", "the members to reload; default: all")
                .about(
                        "Each member validates and rereads its own configuration file and TLS"
                                + " files, as with 'systemctl reload'. The result lists what"
                                + " changed, and the options that need a restart. A member that"
                                + " rejects its file keeps its old configuration. With --dry-run,"
                                + " the members only validate their files.",
                        "Needs the admin role and pd-node, but no quorum. pdctl"
                                + " calls each member at its client URL, or else through the"
                                + " proxy given with -u. Exits with 9 if only some members"
                                + " reloaded.")
                .example(
                        "pdctl member reload --dry-run",
                        "pdctl member reload",
                        "pdctl member reload pd2");
    }

    private static void run(Invocation call) {
        Members all = members(call.client());
        for (String name : call.arguments()) {
            if (!all.names().contains(name)) {
                throw LeaderTransfer.unknownMember(name, all);
            }
        }
        List<String> names = call.arguments().isEmpty() ? all.names() : call.arguments();
        List<Member> wanted =
                all.members().stream()
                        .filter(member -> names.contains(member.name()))
                        .sorted(Comparator.comparing(Member::name))
                        .toList();
        MemberReload reload =
                new MemberReload(call.client().connection(), call.isDryRun(), all.members());
        List<Outcome> outcomes = ParallelReads.map(wanted, reload::reload);
        List<Row> rows = outcomes.stream().map(Outcome::json).toList();
        call.show(new TabularResponse(Json.pretty(rows), tree -> reload.columns(rows)));
        reload.requireSuccess(outcomes);
    }

    /** Lists the members through the health endpoint, which needs neither a quorum nor a role. */
    private static Members members(PdClient client) {
        Members members =
                Members.of(
                        client.getLocal("get the members", MemberApi.HEALTH).stream()
                                .map(one -> Member.of(one.name(), one.id(), one.clientUrls()))
                                .toList());
        if (members.names().isEmpty()) {
            throw CtlException.failed(
                    "the server lists no member that has started",
                    "wait until the cluster has formed, or pass another member with -u");
        }
        return members;
    }

    private static List<Endpoint> endpoints(Member member) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String url : member.clientUrls()) {
            // pdctl cannot dial other URLs, such as Unix sockets.
            if (url.startsWith("http")) {
                endpoints.addAll(Endpoint.parseList(url));
            }
        }
        return endpoints;
    }

    private Outcome reload(Member member) {
        Outcome direct = send(member, endpoints(member));
        if (direct.failure() == null || direct.failure().exit() != ExitCode.CANNOT_CONNECT) {
            return direct;
        }
        for (Endpoint proxy : indirect) {
            Outcome outcome = send(member, List.of(proxy));
            if (outcome.failure() == null || CONCLUSIVE.contains(outcome.failure().exit())) {
                return outcome;
            }
        }
        return direct;
    }

    private Outcome send(Member member, List<Endpoint> endpoints) {
        String name = member.name();
        if (endpoints.isEmpty()) {
            String message = name + " has not published a client URL";
            return failed(name, CtlException.cannotConnect(message, "start it"));
        }
        // An older follower would forward the request to the leader unless it is marked as local.
        Request request =
                new Request("reload " + name, dryRun ? AdminApi.CHECK_RELOAD : AdminApi.RELOAD)
                        .local()
                        .withHeader("PD-Member-ID", member.id());
        try {
            String body = new PdClient(connection.withEndpoints(endpoints)).call(request).body();
            Reload report = Json.read(AdminApi.RELOAD, body);
            return new Outcome(name, dryRun ? "valid" : "reloaded", report, null);
        } catch (CtlException e) {
            Cancellation.check();
            return failed(name, e);
        }
    }

    private static Outcome failed(String name, CtlException cause) {
        if (cause.isMissingRoute()) {
            String message = name + " cannot reload: it is a pd-server";
            String hint = "restart the member";
            return new Outcome(name, "unsupported", null, CtlException.failed(message, hint));
        }
        return switch (cause.exit()) {
            case REFUSED ->
                    failed(
                            name,
                            "rejected",
                            cause,
                            "the old configuration stays in force; correct the files on "
                                    + name
                                    + " and reload again");
            case CANNOT_CONNECT ->
                    failed(
                            name,
                            "unreachable",
                            cause,
                            "a stopped member reads its files when it starts; 'pdctl doctor'"
                                    + " shows why a member is unreachable");
            case UNKNOWN_OUTCOME -> failed(name, "unknown", cause, "it is safe to reload again");
            default -> new Outcome(name, "failed", null, cause);
        };
    }

    private static Outcome failed(String name, String result, CtlException cause, String hint) {
        CtlException failure = new CtlException(cause.exit(), cause.getMessage(), hint, cause);
        return new Outcome(name, result, null, failure);
    }

    private void requireSuccess(List<Outcome> outcomes) {
        List<CtlException> failures =
                outcomes.stream().map(Outcome::failure).filter(one -> one != null).toList();
        if (failures.isEmpty()) {
            return;
        }
        CtlException first = failures.get(0);
        boolean alike = failures.stream().allMatch(one -> one.exit() == first.exit());
        ExitCode ofAll = alike ? first.exit() : ExitCode.FAILED;
        throw new CtlException(
                failures.size() < outcomes.size() ? ExitCode.PARTIAL : ofAll,
                failures.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")),
                first.hint(),
                first);
    }

    private Table columns(List<Row> members) {
        return new Table(
                List.of(
                        "NAME",
                        "RESULT",
                        dryRun ? "WOULD APPLY" : "APPLIED",
                        "NEEDS RESTART",
                        "WARNINGS"),
                members.stream()
                        .map(row ->
                                List.of(
                                        row.name,
                                        row.result,
                                        joined(row.applied, ", "),
                                        joined(row.needsRestart, ", "),
                                        joined(row.warnings, "; ")))
                        .toList());
    }

    private static String joined(List<String> items, String separator) {
        return items.isEmpty() ? "-" : String.join(separator, items);
    }
}
