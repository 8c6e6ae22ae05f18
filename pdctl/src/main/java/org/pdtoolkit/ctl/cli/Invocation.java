package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Output;
import org.pdtoolkit.ctl.render.View;

/** One command on its way: what the user typed and where the result goes. */
public final class Invocation {
    private final Session session;
    private final Settings settings;
    private final Line line;
    private final Output output;
    private PdClient client;
    private int changesBefore;

    public Invocation(Session session, Settings settings, Line line) {
        this.session = session;
        this.settings = settings;
        this.line = line;
        this.output = new Output(session.console(), settings.format(), settings.jq());
    }

    public Session session() {
        return session;
    }

    public Settings settings() {
        return settings;
    }

    public PdClient client() {
        return client(settings.connection());
    }

    /** For a deed that PD may take longer for than for others, unless the user set a limit. */
    public PdClient client(Duration least) {
        Connection usual = settings.connection();
        boolean patient = option("--timeout") == null && usual.timeout().compareTo(least) < 0;
        return client(patient ? usual.within(least) : usual);
    }

    /** For who wants to know how things stand: it fails at once where no member leads. */
    public PdClient failFastClient() {
        // One of its own, for the commands behind this one wait for a leader.
        return new PdClient(settings.connection());
    }

    private PdClient client(Connection connection) {
        boolean rehearsed = flag(GlobalOptions.DRY_RUN);
        PdClient asked = session.client(connection);
        if (asked != client) {
            client = asked;
            changesBefore = asked.changes();
        }
        return asked.rehearsing(rehearsed ? request -> show(new Rehearsal(request)) : null);
    }

    /** The positional argument with this index; the parser made sure it is there. */
    public String argument(int index) {
        return arguments().get(index);
    }

    public List<String> arguments() {
        return line.arguments();
    }

    /** The value of a flag; {@code null} when it was not given. */
    public String option(String name) {
        return line.last(name);
    }

    /** All values of a flag that was given more than once. */
    public List<String> options(String name) {
        return line.flags().getOrDefault(name, List.of());
    }

    public boolean flag(String name) {
        return line.has(name);
    }

    /**
     * Shows a result.
     *
     * @throws CtlException when that fails; it says so when something was changed all the same
     */
    public void show(View view) {
        try {
            output.show(view);
        } catch (CtlException e) {
            boolean changed = client != null && client.changes() > changesBefore;
            if (!changed || e.exit() == ExitCode.BROKEN_PIPE) {
                throw e;
            }
            throw new CtlException(
                    e.exit(),
                    "the change was made, but: " + e.getMessage(),
                    e.hint(),
                    e.getCause());
        }
    }

    public void success(Map<String, ?> details) {
        show(View.success(details));
    }

    public void note(String text) {
        session.console().note("note: " + text);
    }
}
