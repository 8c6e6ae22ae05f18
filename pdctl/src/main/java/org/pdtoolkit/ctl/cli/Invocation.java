package org.pdtoolkit.ctl.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.preview.ChangePreview;
import org.pdtoolkit.ctl.preview.DryRunView;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.Columns;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.KeyAnnotations;
import org.pdtoolkit.ctl.render.Output;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.render.WordWrap;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.ctl.tidb.Tidb;

/** One execution of a command: its arguments, settings, client and output. */
public final class Invocation {
    private final Session session;
    private final Settings settings;
    private final ParsedCommand line;
    private final Output output;
    private final Columns columns;
    private PdClient client;
    private Tidb tidb;
    private TableNames names;
    private int changesBefore;
    private Supplier<List<Effect>> prediction = List::of;

    /** Creates an invocation that prints the given columns of its list, unless they are null. */
    public Invocation(Session session, Settings settings, ParsedCommand line, Columns columns) {
        this.session = session;
        // The command must produce its records, and not the layout of its own table.
        this.settings = columns == null ? settings : settings.as(Format.TSV);
        this.line = line;
        this.columns = columns;
        this.output =
                new Output(
                        session.console(),
                        settings.format(),
                        settings.jq(),
                        !flag(GlobalOptions.NO_HEADERS),
                        columns);
    }

    /** Runs the command. */
    public void run() {
        // The watch costs requests, so it runs only for the formats that show its result.
        boolean watched =
                settings.jq() != null
                        || settings.format() == Format.JSON
                        || settings.format() == Format.JSONL
                        || settings.format() == Format.YAML;
        try (WriteWatch _ = WriteWatch.start(watched)) {
            line.action().run(this);
            output.finish();
        }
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

    /**
     * Returns a client for a slow request. Its timeout is at least the given duration, unless the
     * user passed {@code --timeout}.
     */
    public PdClient client(Duration least) {
        Connection usual = settings.connection();
        boolean patient = option("--timeout") == null && usual.timeout().compareTo(least) < 0;
        return client(patient ? usual.withTimeout(least) : usual);
    }

    /**
     * Returns a client that fails immediately if the cluster has no leader. Used by status
     * commands.
     */
    public PdClient failFastClient() {
        // Do not reuse the session's client: later commands must still wait for a leader.
        return new PdClient(settings.connection());
    }

    private PdClient client(Connection connection) {

        PdClient asked = session.client(connection);
        if (asked != client) {
            client = asked;
            changesBefore = asked.writeCount();
        }
        return asked.dryRun(isDryRun() ? write -> showDryRun(List.of(write)) : null);
    }

    /** Returns the source of TiDB's tables, which is contacted on first use. */
    public Tidb tidb() {
        if (tidb == null) {
            // A script prefers complete names to a quick answer.
            boolean patient = hasTimeout() || !isForPeople();
            tidb = new Tidb(settings.connection(), settings.context().tidb(), patient);
        }
        return tidb;
    }

    /** Returns whether to do without names after a second, instead of the request timeout. */
    public boolean isQuick() {
        return !flag(GlobalOptions.NAMES) && !hasTimeout();
    }

    /** Returns whether the user has set the request timeout, also for a whole script. */
    private boolean hasTimeout() {
        return (option("--timeout") != null && !line.path().contains(GlobalOptions.RECOVERY))
                || !settings.connection().timeout().equals(Settings.DEFAULT_TIMEOUT);
    }

    /** Returns the names for the output: none for scripts, unless they pass {@code --names}. */
    public TableNames names() {
        if (names == null) {
            if (!flag(GlobalOptions.NAMES) && !isTableForPeople()) {
                names = TableNames.NONE;
            } else {
                names =
                        tidb().isOff()
                                ? TableNames.idsOnly(tidb())
                                : TableNames.of(tidb(), isQuick(), this::note);
            }
        }
        return names;
    }

    /** Returns whether the output goes to a terminal, in no format that a script would ask for. */
    public boolean isForPeople() {
        return session.console().tty().out()
                && settings.jq() == null
                && (settings.format() == null || settings.format() == Format.TABLE);
    }

    /** Like {@link #isForPeople}, but also true for a table that the shell pipes or saves. */
    public boolean isTableForPeople() {
        return isForPeople()
                || (session.interactive()
                        && settings.jq() == null
                        && settings.format() == Format.TABLE);
    }

    /** Returns whether {@code --columns} names a column that only the command's table has. */
    public boolean selectsTableColumn() {
        return columns != null && columns.needsTable();
    }

    public boolean isDryRun() {
        return flag(GlobalOptions.DRY_RUN);
    }

    /**
     * Sets how {@code --dry-run} finds the effect of the next write request if the server cannot
     * validate it. The supplier may read from PD, and may throw the error that the write would
     * cause.
     */
    public void predict(Supplier<List<Effect>> effects) {
        prediction = effects;
    }

    private List<Effect> predicted() {
        try {
            return prediction.get();
        } catch (CtlException e) {
            if (e.is(Reason.MISSING_ROUTE)) {
                return List.of();
            }
            throw e;
        }
    }

    /** With {@code --dry-run}, shows the effect of the requests together and ends the command. */
    public void stopIfDryRun(List<Request> writes) {
        if (isDryRun()) {
            showDryRun(writes);
            throw CtlException.alreadyReported(ExitCode.OK);
        }
    }

    /** Returns the preview of requests that would be sent in this order. */
    public ChangePreview preview(List<Request> writes) {
        return preview(writes, List::of);
    }

    private ChangePreview preview(List<Request> writes, Supplier<List<Effect>> predicted) {
        PdClient reader = ChangePreview.isSlow(writes) ? client(ChangePreview.TIMEOUT) : client();
        ChangePreview preview =
                ChangePreview.of(
                        reader,
                        this::note,
                        session.assumedWrites(settings.connection()),
                        writes,
                        predicted);
        preview.nameTables(reader, writes.get(0), names());
        return preview;
    }

    private void showDryRun(List<Request> writes) {
        ChangePreview preview = preview(writes, this::predicted);
        output.showWhole(new DryRunView(writes, preview));
        preview.unchecked().forEach(what -> note("not checked: " + what));
    }

    /** Returns the positional argument at the index. The parser has checked that it exists. */
    public String argument(int index) {
        return arguments().get(index);
    }

    public List<String> arguments() {
        return line.arguments();
    }

    /** Returns the value of a flag, or {@code null} if the flag was not given. */
    public String option(String name) {
        return line.last(name);
    }

    /** Returns all values of a repeatable flag. */
    public List<String> options(String name) {
        return line.flags().getOrDefault(name, List.of());
    }

    public boolean flag(String name) {
        return line.has(name) || settings.switches().contains(name);
    }

    /**
     * Prints a result.
     *
     * @throws CtlException if printing fails; if the command has already changed the cluster, the
     *     message says so
     */
    public void show(View view) {
        try {
            output.show(named(view));
        } catch (CtlException e) {
            boolean changed = client != null && client.writeCount() > changesBefore;
            if (!changed || e.exit() == ExitCode.BROKEN_PIPE) {
                throw e;
            }
            throw new CtlException(
                    e.exit(),
                    "the change was applied, but printing the result failed: " + e.getMessage(),
                    e.hint(),
                    e.getCause());
        }
    }

    private View named(View view) {
        if (view instanceof NamedView named && names().isOn()) {
            return named.withNames(names());
        }
        if (view instanceof TabularResponse response
                && flag(GlobalOptions.NAMES)
                && names().isOn()) {
            Object tree = response.tree();
            Object annotated = KeyAnnotations.add(tree, names());
            return Objects.equals(annotated, tree)
                    ? view
                    : new TabularResponse(Json.pretty(annotated), response.columns());
        }
        return view;
    }

    public void success(Map<String, ?> details) {
        show(View.success(details));
    }

    /** Like {@link #success(Map)}, but adds the outcome in words on a terminal. */
    public void success(Map<String, ?> details, Supplier<String> outcome) {
        show(isForPeople() ? new WriteResults.Done(outcome.get()) : View.success(details));
    }

    /** See {@link Console#withProgress}. */
    public <T> T withProgress(String what, Supplier<T> work) {
        return session.console().withProgress(what, work);
    }

    public void note(String text) {
        Console.Tty tty = session.console().tty();
        int columns = tty.err() && !text.contains("\n") ? tty.columns() : 0;
        session.console().note(WordWrap.of("note: " + text, columns));
    }
}
