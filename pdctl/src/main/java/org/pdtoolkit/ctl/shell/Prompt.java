package org.pdtoolkit.ctl.shell;

import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.Context;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Times;

/** Builds the shell prompt from the context name or address and the current leader. */
final class Prompt {
    private static final int NAME_COLUMNS_MAX = 32;

    private Prompt() {}

    /**
     * Returns a prompt such as {@code 10.0.1.5:2379 (pd1)> } or, with a context, {@code prod (pd1)>
     * }. For a bundle, it shows the bundle's time.
     */
    static String of(Settings settings, ClusterCache.Snapshot look, Colors paint) {
        if (settings.connection().isOffline()) {
            String time = Times.utc(settings.connection().now());
            return paint.as(Colors.Style.HEADING, "bundle") + " (" + time + ")> ";
        }
        Context context = settings.context();
        String name = context.name().isEmpty() ? address(settings) : context.name();
        String state = state(look);
        boolean alarm = state.startsWith("no ");
        return paint.as(
                        context.production() ? Colors.Style.PRODUCTION : Colors.Style.HEADING,
                        shown(name, paint))
                + " ("
                + paint.as(alarm ? Colors.Style.BAD : Colors.Style.GOOD, shown(state, paint))
                + ")> ";
    }

    private static String state(ClusterCache.Snapshot look) {
        Members members = look.members();
        if (!look.reachable()) {
            return "no response";
        }
        return members.leader().isEmpty() ? "no leader" : members.leader();
    }

    private static String address(Settings settings) {
        String address = settings.endpoints().get(0).toString();
        return address.substring(address.indexOf("://") + 3);
    }

    private static String shown(String text, Colors paint) {
        String line = paint.sanitize(text);
        String cut = SafeText.cut(line, NAME_COLUMNS_MAX);
        return cut.equals(line) ? line : cut + (paint.unicode() ? "…" : "~");
    }
}
