package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Durations;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.FullScreen;

/** {@code top}: a live dashboard of the cluster. */
public final class TopCommand {
    private static final String INTERVAL = "--interval";
    private static final String ONCE = "--once";
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(3);
    private static final long KEY_POLL_MILLIS = 50;
    private static final Duration REDRAW = Duration.ofSeconds(1);

    /** A poll that takes longer than this is announced, so that old data does not look current. */
    private static final Duration SLOW_POLL = Duration.ofSeconds(2);

    private TopCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "top", "Shows a live view of members, stores and load.", TopCommand::run)
                .option(INTERVAL, "TIME", "refresh interval, default 2s")
                .flag(ONCE, "print once and exit (the default in a pipe)")
                .about(
                        "Shows the members, the leader and its TSO rate, the stores, hot"
                                + " regions and running operators. Warns of a lost quorum, halted"
                                + " scheduling, stuck drains and leader evictions. A large"
                                + " terminal adds history.")
                .about("Keys: q quits, s sorts the stores, p pauses, ? shows help.")
                .example("pdctl top", "pdctl top --interval 5s");
    }

    private static void run(Invocation call) {
        String interval = call.option(INTERVAL);
        Duration pause = interval == null ? DEFAULT_INTERVAL : Durations.parse(INTERVAL, interval);
        Console console = call.session().console();
        TopPoller poller = new TopPoller(withShortTimeout(call.settings().connection()));
        TopSample first = poller.poll();
        if (first.failure() != null
                && (first.members().isEmpty() || first.failure().exit() == ExitCode.PERMISSION)) {
            throw first.failure();
        }
        if (console.tty().out() && !call.flag(ONCE)) {
            follow(call, poller, first, pause);
            return;
        }
        console.refreshSize();
        TopPage page = new TopPage(call.settings(), first, console.screen(), console.paint());
        console.writeStyled(page.snapshot());
        if (first.failure() != null) {
            throw first.failure();
        }
    }

    private static void follow(Invocation call, TopPoller poller, TopSample first, Duration pause) {
        Console console = call.session().console();
        PdClient sleeper = call.failFastClient();
        TopControls controls = new TopControls();
        TopHistory history = new TopHistory();
        TopSample sample = first;
        long sampledAt = System.nanoTime();
        long drawnAt = sampledAt;
        try (FullScreen screen = new FullScreen(console);
                TopFeed feed = new TopFeed(poller, first, pause)) {
            for (int key = screen.key(); ; key = screen.key()) {
                boolean wasPaused = controls.paused();
                controls.press(key);
                if (wasPaused && !controls.paused()) {
                    history.addGap();
                }
                if (controls.quit()) {
                    return;
                }
                long now = System.nanoTime();
                TopSample fresh = controls.paused() ? null : feed.take();
                if (fresh != null) {
                    history.add(fresh);
                    sample = fresh;
                    sampledAt = now;
                }
                // The timed redraw follows a resize, and would only repeat the page on a dumb
                // terminal.
                boolean due = console.canRedraw() && now - drawnAt >= REDRAW.toNanos();
                if (fresh != null || key != FullScreen.NO_KEY || due) {
                    console.refreshSize();
                    boolean late = now - sampledAt > pause.plus(SLOW_POLL).toNanos();
                    TopPage page =
                            new TopPage(call.settings(), sample, console.screen(), console.paint());
                    screen.draw(page.live(controls, history, late, screen.hasKeys()));
                    drawnAt = now;
                }
                sleeper.pause(key == FullScreen.NO_KEY ? KEY_POLL_MILLIS : 0);
            }
        } catch (CtlException e) {
            throw e.exit() == ExitCode.INTERRUPTED ? CtlException.alreadyReported(e.exit()) : e;
        }
    }

    /** Caps the request timeout, so that a failure shows within seconds. */
    private static Connection withShortTimeout(Connection to) {
        return to.timeout().compareTo(TIMEOUT_MAX) > 0 ? to.withTimeout(TIMEOUT_MAX) : to;
    }
}
