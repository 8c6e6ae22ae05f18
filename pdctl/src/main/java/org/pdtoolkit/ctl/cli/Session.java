package org.pdtoolkit.ctl.cli;

import java.util.Map;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Console;

/**
 * What lasts from one line to the next: the console, the settings of the process, and the client.
 *
 * <p>Thread: the one that runs commands; {@link #cancel} may come from any thread.
 */
public final class Session {
    /** Parses and runs commands. It reports their failures and never throws. */
    public interface Runner {
        ExitCode run(Session session, String line);

        ExitCode run(Session session, String[] words);
    }

    private final Runner runner;
    private final Console console;
    private Settings settings;
    private final Cancellation cancellation = new Cancellation();
    private PdClient client;
    private Map<String, String> aliases = Map.of();
    private boolean interactive;
    private String place = "";
    private boolean ended;
    private boolean timing;
    private int files;

    public Session(Runner runner, Console console, Settings settings) {
        this.runner = runner;
        this.console = console;
        this.settings = settings;
    }

    public Console console() {
        return console;
    }

    /** The settings that hold when a line says nothing else. */
    public Settings settings() {
        return settings;
    }

    /** From now on these settings hold, in this process. */
    public void use(Settings other) {
        settings = other;
    }

    /** Counts files that run files; false when there are too many. */
    public boolean enterFile(int filesMax) {
        if (files == filesMax) {
            return false;
        }
        files++;
        return true;
    }

    public void leaveFile() {
        files--;
    }

    /** Whether the time of each line is shown. */
    public boolean timing() {
        return timing;
    }

    public void setTiming(boolean on) {
        timing = on;
    }

    /** What the user's own words stand for. */
    public Map<String, String> aliases() {
        return aliases;
    }

    public void setAliases(Map<String, String> aliases) {
        this.aliases = aliases;
    }

    /** Whether a person types the lines. */
    public boolean interactive() {
        return interactive;
    }

    /** From now on a person types the lines. */
    public void setInteractive() {
        interactive = true;
    }

    /** Where the next line stands, for messages: "line 3"; empty for the command line itself. */
    public void setPlace(String place) {
        this.place = place;
    }

    public String place() {
        return place;
    }

    /** No further lines are wanted. */
    public void end() {
        ended = true;
    }

    /** Whether a line asked to leave. */
    public boolean ended() {
        return ended;
    }

    /** The client for a connection; the last one is kept, for it remembers who answered. */
    PdClient client(Connection connection) {
        PdClient kept = client;
        boolean same = kept != null && kept.connection() == connection;
        if (!same && (kept == null || !kept.connection().equals(connection))) {
            kept =
                    new PdClient(connection)
                            .waitingForLeader(
                                    () ->
                                            console.note(
                                                    "note: the cluster has no leader; waiting"
                                                            + " for one"));
            client = kept;
        }
        return kept;
    }

    /** Runs one line of a shell or script and reports its failure; never throws. */
    public ExitCode run(String line) {
        // A user who breaks off a file of commands means all of them.
        if (files == 0) {
            cancellation.begin();
        }
        long start = System.nanoTime();
        boolean timed = timing;
        ExitCode exit = runner.run(this, line);
        if (timed && !line.isBlank()) {
            console.note("time: " + Durations.format(System.nanoTime() - start));
        }
        return exit;
    }

    /** Runs one command inside another one, with the settings of the outer one. */
    public ExitCode runWith(Settings inner, String[] words) {
        Settings outer = settings;
        settings = inner;
        try {
            return runner.run(this, words);
        } finally {
            settings = outer;
        }
    }

    /** Breaks off the command that is running, if any. */
    public void cancel() {
        cancellation.cancel();
    }
}
