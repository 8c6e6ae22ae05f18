package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.TsoMeter;
import org.pdtoolkit.ctl.render.Console;

/** {@code top}: the whole cluster on one live page. */
public final class TopCommand {
    private static final String INTERVAL = "--interval";
    private static final String ONCE = "--once";
    private static final Duration USUAL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration PATIENCE_MAX = Duration.ofSeconds(3);
    // Long enough to count timestamps, short enough to wait for.
    private static final long FIRST_COUNT_MILLIS = 250;

    private TopCommand() {}

    public static Node node() {
        return Node.command(
                        "top", "Shows members, stores and load on one live page.", TopCommand::run)
                .option(INTERVAL, "TIME", "pause between two looks (2s)")
                .flag(ONCE, "show one page and end, as in a pipe")
                .about(
                        "Members, the leader and its timestamps a second, stores, the busiest"
                                + " regions and what is being done to regions. Ctrl-C ends it.")
                .example("pdctl top", "pdctl top --interval 5s");
    }

    private static void run(Invocation call) {
        String interval = call.option(INTERVAL);
        Duration pause = interval == null ? USUAL_INTERVAL : Durations.parse(INTERVAL, interval);
        Console console = call.session().console();
        Connection connection = quick(call.settings().connection());
        // A client of its own: that no member leads belongs on the page.
        PdClient client = new PdClient(connection);
        TsoMeter meter = new TsoMeter(connection);
        boolean live = console.tty().out() && !call.flag(ONCE);
        // The first look fails as any command does; later ones are on the page.
        ClusterState state = ClusterState.read(client);
        rate(meter, state);
        client.pause(FIRST_COUNT_MILLIS);
        double rate = rate(meter, state);
        String trouble = "";
        for (boolean first = true; ; first = false) {
            console.measure();
            TopPage page = new TopPage(call.settings(), state, rate, trouble);
            String time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString();
            String text = page.drawn(console.screen(), console.paint(), time);
            if (!live) {
                console.painted(text);
                return;
            }
            console.page(text, first);
            try {
                client.pause(Math.max(1, pause.toMillis()));
                state = ClusterState.read(client);
                rate = rate(meter, state);
                trouble = "";
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.told(e.exit());
                }
                trouble = e.getMessage();
            }
        }
    }

    /** A page that hangs for long tells nothing. */
    private static Connection quick(Connection to) {
        return to.timeout().compareTo(PATIENCE_MAX) > 0 ? to.within(PATIENCE_MAX) : to;
    }

    private static double rate(TsoMeter meter, ClusterState state) {
        for (Members.Member member : state.members().members()) {
            if (member.name().equals(state.members().leader()) && !member.clientUrls().isEmpty()) {
                try {
                    return meter.rate(member.clientUrls());
                } catch (CtlException e) {
                    // Its address may hold inside the cluster only; the page shows the rest.
                    return -1;
                }
            }
        }
        return -1;
    }
}
