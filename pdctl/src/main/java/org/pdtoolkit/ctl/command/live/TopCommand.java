package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.FullScreen;
import org.pdtoolkit.ctl.render.Keyboard;
import org.pdtoolkit.ctl.text.Durations;
import org.pdtoolkit.ctl.tidb.TableNames;

/** {@code top}: a live dashboard of the cluster. */
public final class TopCommand {
    private static final String INTERVAL = "--interval";
    private static final String ONCE = "--once";
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(3);

    /** The default timeout for the regions of a store, which can be a large response. */
    private static final Duration DETAIL_TIMEOUT = Duration.ofSeconds(30);

    private static final long KEY_POLL_MILLIS = 50;
    private static final Duration REDRAW = Duration.ofSeconds(1);

    /** A poll that takes longer than this is announced, so that old data does not look current. */
    private static final Duration SLOW_POLL = Duration.ofSeconds(2);

    private TopCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "top", "Shows a live view of members, stores and load.", TopCommand::run)
                .needsCluster()
                .withoutSchema()
                .option(INTERVAL, "TIME", "refresh interval, default 2s")
                .flag(ONCE, "print once and exit (the default in a pipe)")
                .about(
                        "Shows the members, the leader and its TSO rate, the stores, hot"
                                + " regions and running operators. Warns of a lost quorum, halted"
                                + " scheduling, stuck drains and leader evictions. A large"
                                + " terminal adds history.",
                        "The fault tolerance is refreshed when a store changes its state, and"
                                + " otherwise at most every 10 s. The 500 hottest"
                                + " regions of each kind are read.")
                .about(
                        "Keys: q quits, s sorts, / filters, p pauses, ? shows help. The arrows"
                                + " select a store. Enter lists its regions (the first 1,000 by"
                                + " the filter and order), and then shows a region's explanation"
                                + " and history. Esc goes back.")
                .example("pdctl top", "pdctl top --interval 5s");
    }

    private static void run(Invocation call) {
        String interval = call.option(INTERVAL);
        Duration pause = interval == null ? DEFAULT_INTERVAL : Durations.parse(INTERVAL, interval);
        Console console = call.session().console();
        TopPoller poller = new TopPoller(withShortTimeout(call));
        TopSample first = poller.poll();
        if (first.failure() != null
                && (first.members().isEmpty() || first.failure().exit() == ExitCode.PERMISSION)) {
            throw first.failure();
        }
        Connection patient = call.client(DETAIL_TIMEOUT).connection();
        TopOverview overview =
                new TopOverview(
                        first,
                        () -> patient.withEndpoints(poller.endpoints()),
                        pause,
                        call.names());
        if (console.tty().out() && !call.flag(ONCE)) {
            follow(call, poller, overview, pause);
            return;
        }
        console.refreshSize();
        TopPage page =
                new TopPage(
                        call.settings(), first, console.screen(), console.paint(), call.names());
        console.writeStyled(page.snapshot(overview));
        if (first.failure() != null) {
            throw first.failure();
        }
    }

    private static void follow(
            Invocation call, TopPoller poller, TopOverview overview, Duration pause) {
        Console console = call.session().console();
        PdClient sleeper = call.failFastClient();
        long sampledAt = System.nanoTime();
        long drawnAt = sampledAt;
        // A note would be overdrawn, so it follows when top ends.
        List<String> notes = new CopyOnWriteArrayList<>();
        TableNames names = call.names().inBackground(notes::add);
        try (FullScreen screen = new FullScreen(console);
                TopControls controls = new TopControls(overview);
                TopFeed<TopSample> feed =
                        new TopFeed<>(poller::poll, overview.sample(), pause, sample -> 0)) {
            while (true) {
                boolean wasPaused = controls.paused();
                boolean pressed = pressKeys(screen, controls);
                if (wasPaused && !controls.paused()) {
                    overview.history().addGap();
                }
                if (controls.quit()) {
                    return;
                }
                long now = System.nanoTime();
                TopSample fresh = controls.paused() ? null : feed.take();
                if (fresh != null) {
                    overview.add(fresh);
                    sampledAt = now;
                }
                boolean changed = controls.view().refresh(controls.paused()) || fresh != null;
                // The timed redraw follows a resize, and would only repeat the page on a dumb
                // terminal.
                boolean due = console.canRedraw() && now - drawnAt >= REDRAW.toNanos();
                if (changed || pressed || due) {
                    console.refreshSize();
                    boolean late = now - sampledAt > pause.plus(SLOW_POLL).toNanos();
                    TopPage page =
                            new TopPage(
                                    call.settings(),
                                    overview.sample(),
                                    console.screen(),
                                    console.paint(),
                                    names);
                    screen.draw(page.live(controls, late, screen.hasKeys()));
                    drawnAt = now;
                }
                sleeper.pause(pressed ? 0 : KEY_POLL_MILLIS);
            }
        } catch (CtlException e) {
            throw e.exit() == ExitCode.INTERRUPTED ? CtlException.alreadyReported(e.exit()) : e;
        } finally {
            notes.forEach(call::note);
        }
    }

    /** Handles all waiting keys before the next redraw, so that a held key does not lag behind. */
    private static boolean pressKeys(FullScreen screen, TopControls controls) {
        boolean pressed = false;
        while (!controls.quit()) {
            int key = screen.key();
            if (key == Keyboard.NONE) {
                break;
            }
            controls.press(key);
            pressed = true;
        }
        return pressed;
    }

    /**
     * Caps the request timeout, so that a failure shows within seconds, unless the user set one.
     */
    private static Connection withShortTimeout(Invocation call) {
        Connection to = call.settings().connection();
        boolean capped =
                call.option("--timeout") == null && to.timeout().compareTo(TIMEOUT_MAX) > 0;
        return capped ? to.withTimeout(TIMEOUT_MAX) : to;
    }
}
