package org.pdtoolkit.ctl.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * The output of {@code --dry-run}: the write request that would have been sent, and its effect.
 *
 * @param report the result of {@link PdClient#validate}; null if the server did not validate
 * @param predicted the effects that pdctl has computed itself, shown if there is no report
 */
record DryRunView(Request request, Object report, List<Effect> predicted) implements View {
    private static final int BODY_CHARS_MAX = 500;

    private static final Map<String, String> ACTIONS =
            Map.of(
                    "move-peer", "move a peer of",
                    "add-peer", "add a peer to",
                    "remove-peer", "remove a peer from",
                    "change-role", "change a peer's role in",
                    "transfer-leader", "transfer the leader of",
                    "split", "split",
                    "stay", "stop rescheduling");

    /** Returns what the dry run could not check. */
    List<String> unchecked() {
        return report == null
                ? List.of(
                        "whether the server accepts the request, and which regions would"
                                + " move; this server cannot validate it without applying it")
                : strings("unchecked");
    }

    private List<String> strings(String field) {
        return Json.list(report, field).stream().map(String::valueOf).toList();
    }

    private List<Effect> changes() {
        return report == null
                ? predicted
                : Json.list(report, "changes").stream()
                        .map(
                                one ->
                                        new Effect(
                                                Json.text(one, "name"),
                                                Json.field(one, "before"),
                                                Json.field(one, "after")))
                        .toList();
    }

    @Override
    public String raw() {
        String body = request.body() == null ? "" : " " + request.body();
        List<String> lines = Effect.lines(changes());
        if (!lines.isEmpty() && body.length() > BODY_CHARS_MAX) {
            body = body.substring(0, BODY_CHARS_MAX) + "...";
        }
        if (report != null && lines.isEmpty() && unchecked().isEmpty()) {
            lines.add("nothing would change");
        }
        Json.list(report, "regions").forEach(regions -> lines.add(regions(regions)));
        strings("warnings").forEach(warning -> lines.add("warning: " + SafeText.oneLine(warning)));
        lines.add(
                0,
                "would " + request.what() + ": " + request.method() + " " + request.path() + body);
        return String.join("\n  ", lines) + "\n";
    }

    private static String regions(Object regions) {
        String action = Json.text(regions, "action");
        long count = Long.parseLong(Json.text(regions, "count"));
        List<String> ids = Json.list(regions, "examples").stream().map(String::valueOf).toList();
        return ACTIONS.getOrDefault(action, action)
                + " "
                + count
                + (count == 1 ? " region (" : " regions (")
                + Sizes.text(Double.parseDouble(Json.text(regions, "size_mib")) * (1 << 20))
                + "): "
                + String.join(", ", ids)
                + (count > ids.size() ? ", ..." : "");
    }

    @Override
    public Table table() {
        return new Table(List.of(), raw().lines().map(List::of).toList());
    }

    @Override
    public Object tree() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("would", request.what());
        tree.put("method", request.method());
        tree.put("path", request.path());
        tree.put("body", request.body());
        tree.put("validated", report != null);
        tree.put("changes", Effect.tree(changes()));
        tree.put("regions", Json.list(report, "regions"));
        tree.put("warnings", strings("warnings"));
        tree.put("unchecked", unchecked());
        return tree;
    }
}
