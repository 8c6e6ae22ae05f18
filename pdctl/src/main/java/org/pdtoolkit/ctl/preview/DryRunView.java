package org.pdtoolkit.ctl.preview;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.units.Secrets;

/** The output of {@code --dry-run}: the requests that would have been sent, and their effect. */
public record DryRunView(List<Request> requests, ChangePreview preview) implements View {
    private static final int BODY_CHARS_MAX = 500;

    @Override
    public String raw() {
        List<String> lines = new ArrayList<>(Effect.lines(preview.changes()));
        StringBuilder text = new StringBuilder();
        for (Request request : requests) {
            String body = request.body() == null ? "" : " " + Secrets.hideInUrls(request.body());
            if (!lines.isEmpty() && body.length() > BODY_CHARS_MAX) {
                body = body.substring(0, BODY_CHARS_MAX) + "...";
            }
            text.append("would ").append(request.what()).append(": ");
            text.append(request.method()).append(' ').append(request.path()).append(body);
            text.append('\n');
        }
        if (preview.validated() && lines.isEmpty() && preview.unchecked().isEmpty()) {
            lines.add("nothing would change");
        }
        lines.addAll(preview.lines());
        lines.forEach(line -> text.append("  ").append(line).append('\n'));
        return text.toString();
    }

    @Override
    public Table table() {
        return new Table(List.of(), raw().lines().map(List::of).toList());
    }

    @Override
    public String render(Screen screen, Colors paint) {
        // A table would cut off long warnings.
        return SafeText.lines(raw());
    }

    @Override
    public Object tree() {
        Map<String, Object> tree = tree(requests.get(0));
        if (requests.size() > 1) {
            tree.put("requests", requests.stream().map(DryRunView::tree).toList());
        }
        tree.put("validated", preview.validated());
        tree.put("changes", Effect.tree(preview.changes()));
        tree.putAll(preview.tree());
        return tree;
    }

    private static Map<String, Object> tree(Request request) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("would", request.what());
        tree.put("method", request.method());
        tree.put("path", request.path());
        tree.put("body", request.body() == null ? null : Secrets.hideInUrls(request.body()));
        return tree;
    }
}
