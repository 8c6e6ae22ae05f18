package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Success;
import org.pdtoolkit.ctl.render.View;

/**
 * The result of a successful command that prints its own message instead of "Success!".
 *
 * @param raw the message, with its final newline
 * @param details the fields that JSON output adds to those of {@link Success}, which is their
 *     {@code base}
 */
public record Summary(String raw, Record details) implements View {
    @Override
    public Object tree() {
        return View.success(Json.fields(Json.tree(details))).tree();
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return SafeText.lines(raw);
    }
}
