package org.pdtoolkit.ctl.preview;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unwrapped;
import org.pdtoolkit.ctl.client.Json;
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
        List<Sent> all = requests.stream().map(Sent::of).toList();

        DryRunApi.Report outcome = preview.outcome();
        return Json.tree(
                new Output(
                        all.getFirst(),
                        all.size() > 1 ? all : null,
                        preview.validated(),
                        Effect.redacted(preview.changes()),
                        outcome.regions(),
                        outcome.warnings(),
                        preview.unchecked(),
                        outcome.forecast()));
    }

    /** The JSON of {@code --dry-run}. */
    @Doc("Printed with --dry-run: the write request that would have been sent, and its effect.")
    public record Output(
            @Unwrapped Sent first,
            @Doc("all requests, if there are several") @Nullable List<Sent> requests,
            @Doc("whether the server ran its validation") boolean validated,
            @Doc("null stands for an absent object") List<Effect> changes,
            @Doc("the regions that would be scheduled") List<DryRunApi.Regions> regions,
            List<String> warnings,
            List<String> unchecked,
            @Doc("absent if the change does not affect placement, or if no forecast could be made")
                    @Nullable
                    DryRunApi.Plan forecast) {}

    private record Sent(
            String would, String method, String path, @Doc(type = "string, null") String body) {
        static Sent of(Request request) {
            return new Sent(
                    request.what(),
                    request.method(),
                    request.path(),
                    request.body() == null ? null : Secrets.hideInUrls(request.body()));
        }
    }
}
