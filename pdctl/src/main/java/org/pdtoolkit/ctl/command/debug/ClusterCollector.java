package org.pdtoolkit.ctl.command.debug;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.CommandNode.BundleUse;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.Transport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.tidb.Catalog;
import org.pdtoolkit.ctl.tidb.SavedSchema;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.Tidb;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Collects the data of a cluster. Runs pdctl's own commands through the {@link Recorder}, so a
 * bundle has exactly the responses that they need under {@code --bundle}.
 */
final class ClusterCollector {
    private static final Duration LARGE_RESPONSE = Duration.ofSeconds(60);

    private static final int TIMEOUTS_MAX = 2;

    /** Read as streams, because the command 'region check' holds its whole list in memory. */
    private static final List<String> REGION_CHECKS =
            List.of(
                    "miss-peer",
                    "extra-peer",
                    "down-peer",
                    "pending-peer",
                    "offline-peer",
                    "learner-peer",
                    "empty-region",
                    "oversized-region",
                    "undersized-region");

    /** Routes that a cluster may lack in normal operation, such as rules while they are off. */
    private static final List<Route<?>> OPTIONAL_ROUTES =
            List.of(
                    RuleApi.RULES,
                    RuleApi.GROUPS,
                    RuleApi.BUNDLES,
                    RuleApi.LABEL_RULES,
                    SchedulingApi.FINISHED_OPERATORS,
                    RegionApi.REPAIRS.query("examine=none"),
                    ClusterApi.REPLICATION_STATUS,
                    ResourceApi.GROUPS);

    private static final List<String> DIAGNOSABLE_SCHEDULERS =
            List.of("balance-leader-scheduler", "balance-region-scheduler");

    private final CollectedCommands commands;
    private final Contents contents;
    private final Progress progress;
    private final Recorder recorder;
    private final Connection given;
    private final Connection patient;
    private final SortedSet<Long> tableIds = new TreeSet<>();
    private Connection leader;
    private Instant time;

    /** Why no more requests are sent to the leader; {@code null} while it responds. */
    private String leaderFailure;

    private int timeouts;

    ClusterCollector(
            Invocation call, CollectedCommands commands, Contents contents, Progress progress) {
        this.commands = commands;
        this.contents = contents;
        this.progress = progress;
        Connection connection = call.settings().connection();
        recorder = new Recorder(Transport.network(connection), contents);
        given = connection.withTransport(recorder);
        patient = call.client(LARGE_RESPONSE).connection().withTransport(recorder);
    }

    /**
     * Collects everything, and lists each part that fails as missing.
     *
     * @throws CtlException if no member responds
     */
    MemberStates collect() {
        // Doctor runs first, and its responses are kept, so it finds the same under --bundle.
        progress.step("Running doctor");
        Spool.Output findings = contents.spool().create();
        CtlException doctor =
                run(given, findings, "doctor")
                        .orElse(CtlException.alreadyReported(ExitCode.FAILED));
        time = recorder.freeze();
        MemberStates states = MemberStates.read(given);
        Spool.Data report = findings.finish();
        if (report.size() > 0) {
            contents.add(new Contents.File(null, "doctor.json", Contents.Format.JSON, report));
        } else if (doctor.exit() == ExitCode.PERMISSION) {
            throw doctor.withHint("use a certificate or user with the role operator");
        } else {
            contents.missing("doctor's findings", describe(doctor));
        }
        members(states);
        findLeader(states);
        if (leaderFailure == null) {
            progress.step("Reading the stores, settings and schedulers");
            state();
        }
        if (leaderFailure == null) {
            progress.step("Reading the regions");
            attempt("regions", this::regions);
        } else {
            contents.missing("stores, regions, scheduling and settings", leaderFailure);
        }
        return states;
    }

    /** Saves the names of TiDB's tables, if the regions have keys of tables. */
    void tables(Tidb tidb) {
        if (tableIds.isEmpty()) {
            return;
        }
        progress.step("Reading the table names from TiDB");
        try {
            Catalog catalog = Catalog.read(tidb.schema(), tableIds, Set.of(), Catalog.UNLIMITED);
            if (catalog.isComplete() || catalog.hasNames()) {
                contents.setTables(contents.spool().store(SavedSchema.json(catalog.tables())));
            }
            if (!catalog.isComplete()) {
                contents.missing("table names", catalog.note());
            }
        } catch (CtlException e) {
            Cancellation.check();
            contents.missing("table names", e.getMessage() + "; see --tidb");
        }
    }

    /** Returns the time at which doctor saw the cluster. */
    Instant time() {
        return time;
    }

    List<Recorder.Exchange> exchanges() {
        return recorder.exchanges();
    }

    private void members(MemberStates states) {
        progress.step(
                "Reading logs, thread dumps, metrics and history from %d of %d members"
                        .formatted(states.reachable().size(), states.members().size()));
        for (MemberStates.Member member : states.members()) {
            if (!member.reachable()) {
                contents.missing(member.label() + ": everything", member.failure().getMessage());
            }
        }
        ParallelReads.map(
                states.reachable(),
                member -> {
                    new MemberCollector(member, patient, contents, progress).collect();
                    return member;
                });
        // Their errors describe the cluster, and --bundle repeats them.
        commands.lines(BundleUse.COLLECTED_WITHOUT_LEADER)
                .forEach(line -> run(given, OutputStream.nullOutputStream(), line));
    }

    private void findLeader(MemberStates states) {
        List<Endpoint> endpoints =
                states.reachable().stream()
                        .filter(member -> member.role() != MemberStates.Role.LEADERLESS)
                        .sorted(Comparator.comparing(m -> m.role() != MemberStates.Role.LEADER))
                        .flatMap(member -> member.endpoints().stream())
                        .toList();
        if (endpoints.isEmpty()) {
            leaderFailure = "the cluster has no PD leader";
            return;
        }
        leader = patient.withEndpoints(endpoints);
        try {
            new PdClient(given.withEndpoints(endpoints)).members();
        } catch (CtlException e) {
            Cancellation.check();
            leaderFailure = e.getMessage();
        }
    }

    private void state() {
        commands.lines(BundleUse.COLLECTED).forEach(this::command);
        OPTIONAL_ROUTES.forEach(this::optional);
        for (String name : DIAGNOSABLE_SCHEDULERS) {
            // Fails in normal operation too, for example while diagnostics are off.
            attempt(
                    name,
                    () ->
                            run(
                                    leader,
                                    OutputStream.nullOutputStream(),
                                    "scheduler describe " + name));
        }
        PdClient client = new PdClient(leader);
        for (String check : REGION_CHECKS) {
            progress.update("region check " + check);
            attempt(
                    "region check " + check,
                    () -> client.read("get the regions", RegionApi.CHECK.at(check), body -> {}));
        }
        attempt(
                "scheduler settings",
                () -> {
                    for (String name : client.schedulers()) {
                        optional(SchedulingApi.CONFIG.at(name));
                    }
                });
        attempt(
                "explain store",
                () -> {
                    for (StoreStatus store : StoreStatus.readAll(client).values()) {
                        String id = store.idText();
                        progress.update("store " + id);
                        optional(SchedulingApi.EXPLAIN_STORE.at(id));
                    }
                });
    }

    private void command(String line) {
        if (leaderFailure == null) {
            progress.update(line);
            run(leader, OutputStream.nullOutputStream(), line).ifPresent(e -> failed(line, e));
        }
    }

    private void optional(Route<?> route) {
        attempt(
                route.path(),
                () -> {
                    try {
                        new PdClient(leader).read("read it", route, body -> {});
                    } catch (CtlException e) {
                        if (e.exit() != ExitCode.REFUSED && !e.isMissingRoute()) {
                            throw e;
                        }
                    }
                });
    }

    private void attempt(String part, Runnable read) {
        try {
            if (leaderFailure == null) {
                read.run();
            }
        } catch (CtlException e) {
            Cancellation.check();
            failed(part, e);
        }
    }

    private void failed(String part, CtlException failure) {
        ExitCode exit = failure.exit();
        String why = describe(failure);
        boolean silent = exit == ExitCode.UNKNOWN_OUTCOME || exit == ExitCode.CANNOT_CONNECT;
        if (exit == ExitCode.NO_LEADER || silent && ++timeouts >= TIMEOUTS_MAX) {
            leaderFailure = why;
        }
        if (failure.is(Reason.NOT_BOOTSTRAPPED)) {
            contents.missing("stores, regions and scheduling", "no store has joined yet");
        } else if (failure.isMissingRoute()) {
            contents.missing(part, "the server does not provide this");
        } else if (exit != ExitCode.NOT_FOUND) {
            contents.missing(part, why);
        }
    }

    private static String describe(CtlException failure) {
        return failure.getMessage().isEmpty() ? "the command failed" : failure.getMessage();
    }

    /**
     * Runs a command with JSON output in a session of its own, without the user's aliases, and
     * returns its failure.
     */
    private Optional<CtlException> run(Connection connection, OutputStream out, String line) {
        Console console =
                new Console(
                        InputStream.nullInputStream(),
                        out,
                        OutputStream.nullOutputStream(),
                        Map.of(),
                        Console.Tty.NONE);
        Session.Runner runner = commands.runner();
        try {
            runner.execute(
                    new Session(runner, console, Settings.of(connection)),
                    (line + " -o json").split(" "));
            return Optional.empty();
        } catch (CtlException e) {
            Cancellation.check();
            return Optional.of(e).filter(failure -> failure.exit() != ExitCode.OK);
        }
    }

    /** Reads the regions in pages, because pd-server builds each response in memory. */
    private void regions() {
        PdClient client = new PdClient(leader.withTransport(null)).waitingForLeader(() -> {});
        List<Spool.Data> pages = new ArrayList<>();
        long count = 0;
        Bytes from = Bytes.EMPTY;
        do {
            RegionPage page = new RegionPage();
            client.read("read them", RegionScan.page(new KeySpan(from, Bytes.EMPTY)), page);
            pages.add(page.data);
            count += page.regions;
            progress.update(String.format(Locale.ROOT, "%,d regions", count));
            from = page.endKey.compareTo(from) > 0 ? page.endKey : Bytes.EMPTY;
        } while (!from.isEmpty());
        contents.setRegionPages(pages);
    }

    /** Stores a page of regions, and finds the key at which the next page starts. */
    private final class RegionPage implements BodyReader {
        private Spool.Data data;
        private int regions;
        private Bytes endKey;

        @Override
        public void read(InputStream body) throws IOException {
            regions = 0;
            endKey = Bytes.EMPTY;
            data = contents.spool().store(body, Long.MAX_VALUE);
            for (Bytes key : RegionApi.endKeys(data.open())) {
                regions++;
                endKey = key;
                long table = TableKeys.idOf(key);
                if (table != TableKeys.NO_TABLE) {
                    tableIds.add(table);
                }
            }
        }
    }
}
