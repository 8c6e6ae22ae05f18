package org.pdtoolkit.ctl.command.debug;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.io.OutputStream;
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
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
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
import org.pdtoolkit.ctl.client.Reason;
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
            if (e.is(Reason.MISSING_ROUTE)) {
                why = pdServer ? "pd-server does not provide this" : "needs a later pd-node";
            }
            contents.missing(name + ": " + part, why);
        }
    }

    private void threads() {
        String route = pdServer ? "debug/pprof/goroutine?debug=2" : "debug/threads";
        file("threads.txt", Contents.Format.STACKS, route);
    }

    private void options() {
        // pd-server's configuration has all its options.
        if (!pdServer) {
            file("options.json", Contents.Format.JSON, "debug/options");
        }
    }

    private void file(String file, Contents.Format format, String route) {
        Spool.Data[] data = new Spool.Data[1];
        new PdClient(direct)
                .read(
                        get(API + route),
                        body -> data[0] = contents.spool().store(body, FILE_BYTES_MAX));
        contents.add(new Contents.File(endpoint, file, format, data[0]));
        if (data[0].size() == FILE_BYTES_MAX) {
            contents.missing(name + ": the end of " + file, "a file is cut after 64 MiB");
        }
    }

    private static Request get(String path) {
        return new Request("read it", "GET", path, null).local();
    }

    private void responses() {
        record("metrics", get("/metrics"));
        for (String route : List.of("config", "status", "version")) {
            record(route, get(API + route));
        }
        record("elections", get(API + "members/elections"));
        if (!pdServer) {
            record("internal errors", get(API + "admin/failures"));
            record("Raft state", get(RaftApi.STATE.path()));
            record("peer connections", get(API + "admin/peers"));
            record("certificates", get(CertificateApi.CERTIFICATES.path()));
        }
        record("audit log", get(API + "audit?serializable=true&limit=" + Integer.MAX_VALUE));
        attempt("events", this::events);
        record("heat map", get(API + "history/heat"));
        long now = System.currentTimeMillis();
        Map<String, Object> filter = new TreeMap<>();
        filter.put("start_time", now - HOT_HISTORY.toMillis());
        filter.put("end_time", Long.MAX_VALUE);
        filter.put("is_leaders", List.of(true, false));
        filter.put("is_learners", List.of(true, false));
        filter.put("with_coverage", true);
        String path = API + "hotspot/regions/history";
        record(
                "hot region history",
                new Request("read it", "GET", path, Json.compact(filter)).local());
    }

    private void record(String part, Request request) {
        attempt(part, () -> recorded.read(request, body -> {}));
    }

    private void events() {
        String first = API + "history/events?order=desc&limit=10000&replicated=true";
        String path = first;
        for (int page = 1; page <= EVENT_PAGES_MAX; page++) {
            progress.update(name + ": events, page " + page);
            String[] next = {""};
            recorded.read(
                    get(path),
                    body ->
                            JsonStrings.copy(
                                    body,
                                    OutputStream.nullOutputStream(),
                                    (names, value) -> {
                                        if (names.size() == 1 && names.get(0).equals("next")) {
                                            next[0] = value;
                                        }
                                        return value;
                                    }));
            if (next[0].isEmpty()) {
                return;
            }
            path = first + "&after=" + URLEncoder.encode(next[0], StandardCharsets.UTF_8);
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
