package org.pdtoolkit.ctl.command.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.AuditApi.Entry;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.timeline.AuditEvents;

/** {@code audit}: shows and verifies pd-node's audit records. */
public final class AuditCommand {

    private static final String EXAMPLE = "pdctl audit --limit 100";
    private static final String SHOW = "pdctl audit show 12";
    private static final String UNDO = "pdctl audit undo 12";

    private AuditCommand() {}

    public static CommandNode node() {
        CommandNode audit =
                CommandNode.command(
                                "audit",
                                "Lists the audit records, newest first.",
                                AuditCommand::list)
                        .readsBundle()
                        .schema(Entry[].class)
                        .option(
                                "--limit",
                                "N",
                                "number of records, default 20",
                                List.of("20", "100", "2000"))
                        .about(
                                "pd-node records the last 2,000 HTTP writes, administrative gRPC"
                                        + " calls and denied requests. The manual's HTTP-API.md"
                                        + " describes the fields and limits.")
                        .example(EXAMPLE);
        audit.subcommand(
                        "show",
                        "Shows one record, with the old and new values.",
                        AuditCommand::show)
                .readsBundle()
                .schema(Entry.class)
                .optional("NUMBER", "the record number; default: the newest", null)
                .example(SHOW);
        audit.subcommand(
                        "verify",
                        "Checks that no record was edited or deleted.",
                        AuditCommand::verify)
                .readsBundle()
                .schema(Success.class)
                .example("pdctl audit verify");
        return audit;
    }

    private static String fetch(Invocation call, String query) {
        return ApiCommands.getPdNodeOnly(
                call, "audit records", AuditApi.RECORDS.query("limit=" + query));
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
                Route<?> route = AuditApi.RECORDS.query("limit=" + query + "&serializable=true");
                String body =
                        call.failFastClient().callLocal("get the audit records", route).body();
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
        Object tree =
                Json.parse(fetchEvenIfStale(call, number == 0 ? "1" : "1&before=" + (number + 1)));
        Entry record = only(tree, number);
        call.show(
                new TabularResponse(
                        Json.pretty(((List<?>) tree).getFirst()), json -> details(json, record)));
    }

    /** Returns the record whose number is the first argument. Needs a quorum. */
    public static Entry named(Invocation call) {
        long number = positive(call.argument(0), UNDO);
        return only(Json.parse(fetch(call, "1&before=" + (number + 1))), number);
    }

    private static Entry only(Object tree, long number) {
        List<Entry> found = AuditEvents.entries(tree);
        if (found.isEmpty() || (number != 0 && found.getFirst().number() != number)) {
            throw CtlException.notFound(
                    "audit record not found", "'pdctl audit' lists the retained records");
        }
        return found.getFirst();
    }

    private static void verify(Invocation call) {
        List<Entry> all = AuditEvents.entries(Json.parse(fetch(call, "" + Integer.MAX_VALUE)));
        List<Entry> broken = all.stream().filter(record -> !record.intact()).toList();
        if (!broken.isEmpty()) {
            throw CtlException.failed(
                    broken.size()
                            + " of "
                            + all.size()
                            + " audit records do not match their hash; the newest mismatch is"
                            + " record "
                            + broken.getFirst().number(),
                    "compare these records with the 'audit:' lines in the members' logs");
        }
        call.show(new WriteResults.Done("Intact records: " + all.size() + "."));
    }

    private static Table columns(Object records) {
        List<List<String>> rows = new ArrayList<>();
        for (Entry record : AuditEvents.entries(records)) {
            String action = AuditEvents.action(record);
            rows.add(
                    List.of(
                            Long.toString(record.number()),
                            record.time().replaceFirst("^.{5}(.{5})T(.{8}).*", "$1 $2"),
                            who(record),
                            record.intact() ? AuditEvents.result(record) : "ALTERED",
                            action.isEmpty() ? record.request().strip() : action));
        }
        return new Table(List.of("NO", "TIME (UTC)", "WHO", "RESULT", "CHANGE"), rows);
    }

    /** Lists every field of the JSON, also one that an edit has added. */
    private static Table details(Object json, Entry record) {
        List<List<String>> rows = new ArrayList<>();
        ((Map<?, ?>) json)
                .forEach((name, value) -> {
                    if (name.equals("ranges") && record.ranges() != null) {
                        record.ranges()
                                .forEach(one ->
                                        rows.add(
                                                List.of(
                                                        "range",
                                                        "["
                                                                + one.startKey()
                                                                + ", "
                                                                + one.endKey()
                                                                + ")")));
                    } else if (value instanceof List<?>) {
                        record.changes()
                                .forEach(one ->
                                        rows.add(List.of("changed", AuditEvents.change(one))));
                    } else if (!name.equals("previous_hash")
                            && value != null
                            && !value.equals("")) {
                        rows.add(List.of(name.toString(), value.toString()));
                    }
                });
        return new Table(List.of(), rows);
    }

    /** Prefers a TiDB server to a bare address, unless the name would not fit the column. */
    private static String who(Entry record) {
        String actor = AuditEvents.actor(record);
        return actor.equals("TiDB " + record.tidb()) ? actor : AuditEvents.who(record);
    }
}
