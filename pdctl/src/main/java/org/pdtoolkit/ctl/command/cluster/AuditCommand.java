package org.pdtoolkit.ctl.command.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.ApiCommands;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.TabularResponse;
import org.pdtoolkit.ctl.cli.WriteResults;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;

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
                                .optional("NUMBER", "the record number; default: the newest", null)
                                .example(SHOW))
                .with(
                        CommandNode.command(
                                        "verify",
                                        "Checks that no record was edited or deleted.",
                                        AuditCommand::verify)
                                .example("pdctl audit verify"));
    }

    private static String fetch(Invocation call, String query) {
        return ApiCommands.getPdNodeOnly(call, "audit records", PATH + query);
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
        call.show(new TabularResponse(fetch(call, Long.toString(limit)), AuditCommand::columns));
    }

    private static void show(Invocation call) {
        long number = call.arguments().isEmpty() ? 0 : positive(call.argument(0), SHOW);
        List<?> found =
                (List<?>) Json.parse(fetch(call, number == 0 ? "1" : "1&before=" + (number + 1)));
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
                        .filter(record -> !intact(record))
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

    private static boolean intact(Object record) {
        return Boolean.TRUE.equals(Json.field(record, "intact"));
    }

    private static Table columns(Object records) {
        List<List<String>> rows = new ArrayList<>();
        for (Object record : (List<?>) records) {
            String who =
                    Stream.of("etcd_user", "certificate", "user", "address")
                            .map(name -> Json.text(record, name))
                            .filter(name -> !name.isEmpty())
                            .findFirst()
                            .orElse("");
            // The name of an RPC is enough; an HTTP request needs its method too.
            String target = Json.text(record, "target");
            String method = Json.text(record, "method");
            String request =
                    method
                            + " "
                            + target.replaceFirst(
                                    method.equals("gRPC") ? "^.*/" : "^/[a-z-]+/api/v./", "");

            rows.add(
                    List.of(
                            Json.text(record, "number"),
                            Json.text(record, "time").replaceFirst("^.{5}(.{5})T(.{8}).*", "$1 $2"),
                            who,
                            request.length() > REQUEST_CHARS_MAX
                                    ? request.substring(0, REQUEST_CHARS_MAX - 3) + "..."
                                    : request,
                            intact(record) ? result(record) : "ALTERED"));
        }
        return new Table(List.of("NO", "TIME (UTC)", "WHO", "REQUEST", "RESULT"), rows);
    }

    private static String result(Object record) {
        String status = Json.text(record, "status");
        // PD also responds with 403 to some requests that it finds invalid.
        if (status.equals("401") || Json.text(record, "result").startsWith("permission denied")) {
            return "denied";
        }
        return Map.of("200", "ok", "0", "started").getOrDefault(status, status);
    }

    private static Table details(Object record) {
        List<List<String>> rows = new ArrayList<>();
        for (Object key : ((Map<?, ?>) record).keySet()) {
            String name = key.toString();
            if (Json.field(record, name) instanceof List<?> changes) {
                changes.forEach(change -> rows.add(List.of("changed", change(change))));
            } else if (!name.equals("previous_hash") && !Json.text(record, name).isEmpty()) {
                rows.add(List.of(name, Json.text(record, name)));
            }
        }
        return new Table(List.of(), rows);
    }

    private static String change(Object change) {
        String field = Json.text(change, "field");
        String head = field.isEmpty() ? "" : field + ": ";
        Object before = Json.field(change, "before");
        Object after = Json.field(change, "after");
        if (before instanceof List<?> old
                && after instanceof List<?> now
                && old.size() != now.size()) {
            return head
                    + Stream.concat(missing("-", old, now), missing("+", now, old))
                            .collect(Collectors.joining(" "));
        }
        return head + Json.compact(before) + " -> " + Json.compact(after);
    }

    private static Stream<String> missing(String sign, List<?> items, List<?> others) {
        return items.stream()
                .filter(item -> !others.contains(item))
                .map(item -> sign + Json.compact(item));
    }
}
