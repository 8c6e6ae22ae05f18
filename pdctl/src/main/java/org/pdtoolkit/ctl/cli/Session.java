package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CredentialFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.units.GoDuration;

/**
 * The state shared by the commands of one pdctl process: console, settings and client.
 *
 * <p>Not thread-safe, except for {@link #cancel}.
 */
public final class Session {
    /** Parses and runs commands. Prints failures instead of throwing them. */
    public interface Runner {
        ExitCode run(Session session, String line);

        ExitCode run(Session session, String[] words);

        /** Runs a command, and throws its {@link CtlException} instead of printing it. */
        void execute(Session session, String[] words);

        /** Prints a failure, and returns its exit code. */
        ExitCode report(Session session, CtlException failure);
    }

    private final Runner runner;
    private final Console console;
    private Settings settings;
    private final Cancellation cancellation = new Cancellation();
    private PdClient client;
    private UnaryOperator<Connection> router;
    private Map<String, String> aliases = Map.of();
    private boolean interactive;
    private String location = "";
    private String failedSwitch;
    private boolean ended;
    private boolean used;
    private boolean timing;
    private int files;
    private final Map<List<Endpoint>, List<Request>> assumedWrites = new HashMap<>();
    private final Set<String> checkedFiles = new HashSet<>();

    public Session(Runner runner, Console console, Settings settings) {
        this.runner = runner;
        this.console = console;
        this.settings = settings;
    }

    public Console console() {
        return console;
    }

    /** Returns the default settings, which a command's flags can override. */
    public Settings settings() {
        return settings;
    }

    /** Replaces the default settings for the rest of the session. */
    public void use(Settings other) {
        settings = other;
    }

    /**
     * Records that a nested script file starts. Returns false if {@code filesMax} script files are
     * already running.
     */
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

    /** Returns whether the elapsed time is printed after each command. */
    public boolean timing() {
        return timing;
    }

    public void setTiming(boolean on) {
        timing = on;
    }

    /** Returns the user's aliases, mapping each name to its expansion. */
    public Map<String, String> aliases() {
        return aliases;
    }

    public void setAliases(Map<String, String> aliases) {
        this.aliases = aliases;
    }

    /** Returns whether commands come from the interactive shell. */
    public boolean interactive() {
        return interactive;
    }

    /** Marks the session as interactive. */
    public void setInteractive() {
        interactive = true;
    }

    /**
     * Sets the script location shown in error messages, such as "line 3"; empty outside a script.
     */
    public void setLocation(String place) {
        this.location = place;
    }

    public String location() {
        return location;
    }

    /**
     * Returns the modifiable list of the requests that a script under {@code --dry-run} would have
     * sent to a cluster so far. Elsewhere the list is a new one: each dry run stands alone.
     */
    List<Request> assumedWrites(Connection connection) {
        return location.isEmpty() || !settings.switches().contains(GlobalOptions.DRY_RUN)
                ? new ArrayList<>()
                : assumedWrites.computeIfAbsent(connection.endpoints(), key -> new ArrayList<>());
    }

    /**
     * Returns the location of the script's line that failed to change the cluster, or {@code null}
     * if the script is on the cluster that it has asked for.
     */
    public String failedSwitch() {
        return failedSwitch;
    }

    /** Records the outcome of a change of cluster. In the shell, the prompt shows it instead. */
    public void switched(boolean succeeded) {
        failedSwitch = succeeded || interactive ? null : location;
    }

    /** Ends the session after the current command. */
    public void end() {
        ended = true;
    }

    /** Returns whether a command has ended the session. */
    public boolean ended() {
        return ended;
    }

    /**
     * Returns the client for a connection. The most recent client is reused, because it remembers
     * which member responded last and tries that member first.
     */
    PdClient client(Connection connection) {
        PdClient kept = client;
        boolean same = kept != null && kept.connection() == connection;
        if (!same && (kept == null || !kept.connection().equals(connection))) {
            kept =
                    new PdClient(connection)
                            .waitingForLeader(() ->
                                    console.note(
                                            "note: the cluster has no leader;"
                                                    + " waiting for an election"));
            client = kept;
        }
        return kept;
    }

    /**
     * Warns if all users can read the key or the password file, once per file. This is not an
     * error, because Kubernetes mounts a Secret read-only with mode 0644 by default.
     */
    public void warnOfExposedSecrets(Connection connection) {
        warnIfExposed("the key ", connection.key());
        warnIfExposed("the password file ", connection.credentials().passwordFile());
    }

    private void warnIfExposed(String kind, String file) {
        if (!file.isEmpty() && checkedFiles.add(file) && CredentialFiles.isWorldReadable(file)) {
            console.note(
                    "warning: "
                            + kind
                            + SafeText.oneLine(file)
                            + " is readable by all users; restrict it with chmod 600, or with"
                            + " defaultMode if it is a mounted Secret");
        }
    }

    /** Runs one line of the shell or a script. Prints a failure instead of throwing it. */
    public ExitCode run(String line) {
        // Clear an earlier Ctrl-C only for top-level commands, so that Ctrl-C during "source FILE"
        // cancels the whole file and not just one line.
        if (files == 0) {
            cancellation.begin();
        }
        used = true;
        long start = System.nanoTime();
        boolean timed = timing;
        ExitCode exit = runner.run(this, line);
        if (timed && !line.isBlank()) {
            console.note("time: " + GoDuration.formatNanos(System.nanoTime() - start));
        }
        return exit;
    }

    /** Returns whether a line of the shell or a script has run. */
    public boolean used() {
        return used;
    }

    /** Runs a nested command with the given settings, then restores the session's settings. */
    public ExitCode runWith(Settings inner, String[] words) {
        Settings outer = settings;
        settings = inner;
        try {
            return runner.run(this, words);
        } finally {
            settings = outer;
        }
    }

    /** Prints a failure that belongs to no command, and returns its exit code. */
    public ExitCode report(CtlException failure) {
        return runner.report(this, failure);
    }

    /** Sets the function that replaces the addresses of a connection that no longer respond. */
    public void setRouter(UnaryOperator<Connection> other) {
        router = other;
    }

    /** Returns the settings with addresses that respond, as far as this session knows others. */
    public Settings route(Settings wanted) {
        return router == null
                ? wanted
                : wanted.at(router.apply(wanted.connection()), wanted.context());
    }

    /** Cancels the running command, if any. */
    public void cancel() {
        cancellation.cancel();
    }
}
