package org.pdtoolkit.ctl.command.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.timeline.AuditEvents;

/** {@code audit}: shows and verifies pd-node's audit records. */
public final class AuditCommand {
    private static final String PATH = "/pd/api/v1/audit?limit=";
    private static final String EXAMPLE = "pdctl audit --limit 100";
    private static final String SHOW = "pdctl audit show 12";
    private static final int REQUEST_CHARS_MAX = 34;

    private AuditCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "audit", "Lists the audit records, newest first.", AuditCommand::list)
                .readsBundle()
                .schema("audit")
                .option(
                        "--limit",
                        "N",
                        "number of records, default 20",
                        List.of("20", "100", "2000"))
                .about(
                        "pd-node records the last 2,000 HTTP writes, administrative gRPC calls"
                                + " and denied requests. pd-node/docs/HTTP-API.md describes the"
                                + " fields"
                                + " and limits.")
                .example(EXAMPLE)
                .with(
                        CommandNode.command(
                                        "show",
                                        "Shows one record, with the old and new values.",
                                        AuditCommand::show)
                                .readsBundle()
                                .schema("audit show")
                                .optional("NUMBER", "the record number; default: the newest", null)
                                .example(SHOW))
                .with(
                        CommandNode.command(
                                        "verify",
                                        "Checks that no record was edited or deleted.",
                                        AuditCommand::verify)
                                .readsBundle()
                                .schema("success")
                                .example("pdctl audit verify"));
    }

    private static String fetch(Invocation call, String query) {
        return ApiCommands.getPdNodeOnly(call, "audit records", PATH + query);
    }

    /** Like {@link #fetch}, but without a quorum returns the records that one member has. */
    private static String fetchEvenIfStale(Invocation call, String query) {
        try {
            return fetch(call, query);
        } catch (CtlException failure) {
            if (failure.exit() != ExitCode.NO_LEADER) {
                throw failure;
            }
            try {
                String path = PATH + query + "&serializable=true";
                String body = call.failFastClient().getLocal("get the audit records", path).body();
                call.note("there is no PD leader, so the newest records may be missing");
                return body + "\n";
            } catch (CtlException e) {
                Cancellation.check();
                throw failure;
            }
        }
    }

    private static long positive(String text, String example) {
        if (!text.matches("0*[1-9][0-9]{0,17}")) {
            throw CtlException.usage(
                    "'" + text + "' is not a positive integer", "for example: " + example);
        }
        return Long.parseLong(text);
    }

    private static void list(Invocation call) {
        long limit = positive(Objects.requireNonNullElse(call.option("--limit"), "20"), EXAMPLE);
        call.show(
                new TabularResponse(
                        fetchEvenIfStale(call, Long.toString(limit)), AuditCommand::columns));
    }

    private static void show(Invocation call) {
        long number = call.arguments().isEmpty() ? 0 : positive(call.argument(0), SHOW);
        List<?> found =
                (List<?>)
                        Json.parse(
                                fetchEvenIfStale(
                                        call, number == 0 ? "1" : "1&before=" + (number + 1)));
        if (found.isEmpty()
                || (number != 0
                        && !Json.text(found.get(0), "number").equals(Long.toString(number)))) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "audit record not found",
                    "'pdctl audit' lists the retained records");
        }
        call.show(new TabularResponse(Json.pretty(found.get(0)), AuditCommand::details));
    }

    private static void verify(Invocation call) {
        List<?> all = (List<?>) Json.parse(fetch(call, Integer.toString(Integer.MAX_VALUE)));
        List<String> broken =
                all.stream()
                        .filter(record -> !AuditEvents.intact(record))
                        .map(record -> Json.text(record, "number"))
                        .toList();
        if (!broken.isEmpty()) {
            throw new CtlException(
                    ExitCode.FAILED,
                    broken.size()
                            + " of "
                            + all.size()
                            + " audit records do not match their hash; the newest mismatch is"
                            + " record "
                            + broken.get(0),
                    "compare these records with the 'audit:' lines in the members' logs");
        }
        call.show(new WriteResults.Done("Intact records: " + all.size() + "."));
    }

    private static Table columns(Object records) {
        List<List<String>> rows = new ArrayList<>();
        for (Object record : (List<?>) records) {
            String request = AuditEvents.request(record);
            rows.add(
                    List.of(
                            Json.text(record, "number"),
                            Json.text(record, "time").replaceFirst("^.{5}(.{5})T(.{8}).*", "$1 $2"),
                            who(record),
                            request.length() > REQUEST_CHARS_MAX
                                    ? request.substring(0, REQUEST_CHARS_MAX - 3) + "..."
                                    : request,
                            AuditEvents.intact(record) ? AuditEvents.result(record) : "ALTERED"));
        }
        return new Table(List.of("NO", "TIME (UTC)", "WHO", "REQUEST", "RESULT"), rows);
    }

    private static Table details(Object record) {
        List<List<String>> rows = new ArrayList<>();
        for (Object key : ((Map<?, ?>) record).keySet()) {
            String name = key.toString();
            if (name.equals("ranges")) {
                Json.list(record, name)
                        .forEach(range ->
                                rows.add(
                                        List.of(
                                                "range",
                                                "["
                                                        + Json.text(range, "start_key")
                                                        + ", "
                                                        + Json.text(range, "end_key")
                                                        + ")")));
            } else if (Json.field(record, name) instanceof List<?> changes) {
                changes.forEach(change -> rows.add(List.of("changed", AuditEvents.change(change))));
            } else if (!name.equals("previous_hash") && !Json.text(record, name).isEmpty()) {
                rows.add(List.of(name, Json.text(record, name)));
            }
        }
        return new Table(List.of(), rows);
    }

    /** Prefers a TiDB server to a bare address, unless the name would not fit the column. */
    private static String who(Object record) {
        String actor = AuditEvents.actor(record);
        return actor.equals("TiDB " + Json.text(record, "tidb")) ? actor : AuditEvents.who(record);
    }
}
