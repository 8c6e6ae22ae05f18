package org.pdtoolkit.ctl.cli;

import java.util.Map;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.View;

/**
 * The result of a successful command that prints its own message instead of "Success!".
 *
 * @param raw the message, with its final newline
 * @param details the fields that JSON output adds to {@code "status": "success"}
 */
public record Summary(String raw, Map<String, ?> details) implements View {
    @Override
    public Object tree() {
        return View.success(details).tree();
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return SafeText.lines(raw);
    }
}
