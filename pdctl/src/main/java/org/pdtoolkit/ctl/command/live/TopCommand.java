package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.TsoMeter;
import org.pdtoolkit.ctl.render.Console;

/** {@code top}: a live dashboard of the cluster. */
public final class TopCommand {
    private static final String INTERVAL = "--interval";
    private static final String ONCE = "--once";
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(3);
    // How long the TSO rate is sampled before the first screen is drawn.
    private static final long FIRST_COUNT_MILLIS = 250;

    private TopCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "top", "Shows a live view of members, stores and load.", TopCommand::run)
                .option(INTERVAL, "TIME", "refresh interval, default 2s")
                .flag(ONCE, "print once and exit (the default in a pipe)")
                .about(
                        "Shows the members, the leader and its TSO rate, the stores, hot"
                                + " regions and running operators. Press Ctrl-C to exit.")
                .example("pdctl top", "pdctl top --interval 5s");
    }

    private static void run(Invocation call) {
        String interval = call.option(INTERVAL);
        Duration pause = interval == null ? DEFAULT_INTERVAL : Durations.parse(INTERVAL, interval);
        Console console = call.session().console();
        Connection connection = withShortTimeout(call.settings().connection());
        // Use a client that does not wait for a leader, so that the screen shows when there is
        // none.
        PdClient client = new PdClient(connection);
        TsoMeter meter = new TsoMeter(connection);
        boolean live = console.tty().out() && !call.flag(ONCE);
        // A failure of the first poll ends the command. Later failures are shown on the screen.
        ClusterState state = ClusterState.read(client);
        rate(meter, state);
        client.pause(FIRST_COUNT_MILLIS);
        double rate = rate(meter, state);
        String trouble = "";
        for (boolean first = true; ; first = false) {
            console.refreshSize();
            TopPage page = new TopPage(call.settings(), state, rate, trouble);
            String time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString();
            String text = page.drawn(console.screen(), console.paint(), time);
            if (!live) {
                console.writeStyled(text);
                return;
            }
            console.redraw(text, first);
            try {
                client.pause(Math.max(1, pause.toMillis()));
                state = ClusterState.read(client);
                rate = rate(meter, state);
                trouble = "";
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.alreadyReported(e.exit());
                }
                trouble = e.getMessage();
            }
        }
    }

    /** Caps the request timeout, so that the screen does not freeze for long. */
    private static Connection withShortTimeout(Connection to) {
        return to.timeout().compareTo(TIMEOUT_MAX) > 0 ? to.withTimeout(TIMEOUT_MAX) : to;
    }

    private static double rate(TsoMeter meter, ClusterState state) {
        for (Members.Member member : state.members().members()) {
            if (member.name().equals(state.members().leader()) && !member.clientUrls().isEmpty()) {
                try {
                    return meter.rate(member.clientUrls());
                } catch (CtlException e) {
                    // Show the TSO rate as unknown. The leader's URL may be reachable only from
                    // inside the cluster's network.
                    return -1;
                }
            }
        }
        return -1;
    }
}
