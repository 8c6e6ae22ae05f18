package org.pdtoolkit.ctl.command.debug;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.CertificateApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.ServerProgram;

/** Collects the data that one member has about itself. Needs no quorum. */
final class MemberCollector {
    static final String SEARCH_LOG = "diagnosticspb.Diagnostics/search_log";

    private static final long FILE_BYTES_MAX = 64 << 20;
    private static final int EVENT_PAGES_MAX = 100;
    private static final Duration HOT_HISTORY = Duration.ofDays(7);
    private static final long LOG_CHARS_MAX = 16 << 20;

    /** A search returns the oldest lines first, so it goes back in steps until it has enough. */
    private static final List<Duration> LOG_AGES =
            List.of(Duration.ofHours(1), Duration.ofDays(1), Duration.ofDays(7));

    /** The values of diagnosticspb.LogLevel. */
    private static final List<String> LEVELS =
            List.of("-", "DEBUG", "INFO", "WARN", "TRACE", "FATAL", "ERROR");

    private static final DateTimeFormatter LOG_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final String name;
    private final Endpoint endpoint;
    private final Connection direct;
    private final PdClient recorded;
    private final Contents contents;
    private final Progress progress;
    private boolean pdServer;

    /**
     * Creates a collector.
     *
     * @param recording a connection whose transport is the {@link Recorder}
     */
    MemberCollector(
            MemberStates.Member member,
            Connection recording,
            Contents contents,
            Progress progress) {
        this.contents = contents;
        this.progress = progress;
        name = member.label();
        endpoint = member.endpoints().get(0);
        recorded = new PdClient(recording.withEndpoints(List.of(endpoint)));
        direct = recorded.connection().withTransport(null);
    }

    void collect() {
        attempt("identity", () -> pdServer = ServerProgram.of(recorded) == ServerProgram.PD_SERVER);
        // In parallel, so that a member that hangs now costs one timeout.
        ParallelReads.map(
                List.<Runnable>of(
                        () -> attempt("thread dump", this::threads),
                        () -> attempt("log", this::log),
                        () -> attempt("options", this::options),
                        this::responses),
                task -> {
                    task.run();
                    return task;
                });
    }

    private void attempt(String part, Runnable read) {
        try {
            read.run();
        } catch (CtlException e) {
            Cancellation.check();
            String why = e.getMessage();
            if (e.isMissingRoute()) {
                why = pdServer ? "pd-server does not provide this" : "needs a later pd-node";
            }
            contents.missing(name + ": " + part, why);
        }
    }

    private void threads() {
        Route<?> route = pdServer ? AdminApi.GOROUTINES.query("debug=2") : AdminApi.THREADS;
        file("threads.txt", Contents.Format.STACKS, route);
    }

    private void options() {
        // pd-server's configuration has all its options.
        if (!pdServer) {
            file("options.json", Contents.Format.JSON, AdminApi.OPTIONS);
        }
    }

    private void file(String file, Contents.Format format, Route<?> route) {
        Spool.Data[] data = new Spool.Data[1];
        new PdClient(direct)
                .read(get(route), body -> data[0] = contents.spool().store(body, FILE_BYTES_MAX));
        contents.add(new Contents.File(endpoint, file, format, data[0]));
        if (data[0].size() == FILE_BYTES_MAX) {
            contents.missing(name + ": the end of " + file, "a file is cut after 64 MiB");
        }
    }

    private static Request get(Route<?> route) {
        return new Request("read it", route).local();
    }

    private void responses() {
        record("metrics", get(EtcdApi.METRICS));
        record("config", get(ConfigApi.ALL));
        record("status", get(MemberApi.STATUS));
        record("version", get(MemberApi.VERSION));
        record("elections", get(RaftApi.ELECTIONS));
        if (!pdServer) {
            record("internal errors", get(AdminApi.FAILURES));
            record("Raft state", get(RaftApi.STATE));
            record("peer connections", get(RaftApi.PEERS));
            record("certificates", get(CertificateApi.CERTIFICATES));
        }
        record(
                "audit log",
                get(AuditApi.RECORDS.query("serializable=true&limit=" + Integer.MAX_VALUE)));
        attempt("events", this::events);
        record("heat map", get(HistoryApi.HEAT));
        long since = System.currentTimeMillis() - HOT_HISTORY.toMillis();
        String query = Json.compact(HistoryApi.HotQuery.all(since, Long.MAX_VALUE, true));
        record("hot region history", new Request("read it", HistoryApi.HOT_REGIONS, query).local());
    }

    private void record(String part, Request request) {
        attempt(part, () -> recorded.read(request, body -> {}));
    }

    private void events() {
        Route<HistoryApi.EventPage> first =
                HistoryApi.EVENTS.query("order=desc&limit=10000&replicated=true");
        String after = "";
        for (int page = 1; page <= EVENT_PAGES_MAX; page++) {
            progress.update(name + ": events, page " + page);
            String next = recorded.getLocal("read it", first.query(after)).next();
            if (next.isEmpty()) {
                return;
            }
            after = "after=" + URLEncoder.encode(next, StandardCharsets.UTF_8);
        }
        contents.missing(name + ": older events", "a bundle holds 1,000,000 events per member");
    }

    private void log() {
        long now = System.currentTimeMillis();
        Deque<String> lines = new ArrayDeque<>();
        try {
            long room = LOG_CHARS_MAX;
            long until = Long.MAX_VALUE;
            for (Duration age : LOG_AGES) {
                long since = now - age.toMillis();
                LogTail tail = new LogTail(room);
                new GrpcCall(direct)
                        .stream(
                                "search it",
                                endpoint,
                                SEARCH_LOG,
                                new ProtoMessage().with(1, since).with(2, until),
                                tail);
                tail.lines.descendingIterator().forEachRemaining(lines::addFirst);
                if (tail.cut) {
                    contents.missing(name + ": older log lines", "a bundle holds the last 16 MiB");
                    return;
                }
                room = tail.room;
                until = since - 1;
            }
            if (lines.isEmpty()) {
                contents.missing(name + ": log", "the search found no line of the last 7 days");
            }
        } finally {
            if (!lines.isEmpty()) {
                Spool.Output log = contents.spool().create();
                for (String line : lines) {
                    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
                    log.write(bytes, 0, bytes.length);
                }
                contents.add(
                        new Contents.File(endpoint, "log.txt", Contents.Format.LOG, log.finish()));
            }
        }
    }

    /** Keeps the last lines of a log search. */
    private final class LogTail implements Consumer<ProtoMessage> {
        private final Deque<String> lines = new ArrayDeque<>();
        private long room;
        private boolean cut;

        LogTail(long room) {
            this.room = room;
        }

        @Override
        public void accept(ProtoMessage response) {
            progress.update(name + ": log");
            for (ProtoMessage entry : response.messages(1)) {
                long level = entry.number(2);
                String line =
                        String.join(
                                " ",
                                LOG_TIME.format(Instant.ofEpochMilli(entry.number(1))),
                                LEVELS.get(level >= 0 && level < LEVELS.size() ? (int) level : 0),
                                entry.text(3).replace('\n', ' ').replace('\r', ' ') + "\n");
                lines.addLast(line);
                room -= line.length();
                while (room < 0) {
                    room += lines.removeFirst().length();
                    cut = true;
                }
            }
        }
    }
}
