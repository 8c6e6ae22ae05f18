package org.pdtoolkit.pdapi.access;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.AuditRecord.FieldChange;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.VerifiedCaller;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.wire.JsonTree;

/**
 * Audits HTTP write requests. A record holds the caller, its address, the result, and the fields
 * that changed.
 *
 * <p>To find the changes, this class reads the resource that a request modifies (its
 * <i>subject</i>) before and after the request. The route names the resource's GET endpoint under
 * {@code changes} in {@code endpoints.txt}, and under {@code also} a second one that the request
 * changes with it. An endpoint may also attach a {@link ChangeSummary.Source} to its response.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class Audit {
    /** The header that names the member that forwarded a request. */
    public static final String REDIRECTOR = "PD-Redirector";

    /**
     * The header in which a forwarding member passes on the common name of the client's
     * certificate, percent-encoded.
     */
    public static final String FORWARDED_NAME = "X-Forwarded-Certificate-Name";

    /**
     * The maximum time that a request waits for one read or write made for auditing. The limit also
     * applies when there is no quorum.
     */
    private final long waitMillis;

    private static final int NAME_CHARS_MAX = 128;
    private static final int TEXT_CHARS_MAX = 1_024;
    private static final int CHANGES_BYTES_MAX = 4_096;
    private static final int RESPONSE_BYTES_MAX = 256 << 10;
    private static final long LARGE_SUBJECT_SKIP_MILLIS = 600_000;

    private static final int INLINE_BODY_BYTES_MAX = 16 << 10;

    /**
     * Handles requests with large bodies. The queue is unbounded, because the client port already
     * limits the memory of large requests.
     */
    private static final BackgroundPool LARGE_BODIES =
            new BackgroundPool("large-body", 2, Integer.MAX_VALUE);

    private final AuditLog log;
    private final TidbCallers callers;
    private final String member;
    private final LongSupplier wallMillis;
    private final Executor executor;
    private final BooleanSupplier removed;

    /**
     * Maps the path of a resource that is too large for a before/after comparison to the time until
     * which auditing skips reading it. TiDB sets rules for each new table, so reading all rules on
     * every change would take quadratic time.
     */
    private final Map<String, Long> tooLargeUntil = new ConcurrentHashMap<>();

    /**
     * Creates an auditor.
     *
     * @param executor parses and compares responses, to keep that work off the request threads
     * @param removed whether this member was removed. It then only logs its records, because its
     *     exit would cut off a response that waits for the store
     */
    public Audit(
            AuditLog log,
            TidbCallers callers,
            String member,
            LongSupplier wallMillis,
            Executor executor,
            long waitMillis,
            BooleanSupplier removed) {
        this.removed = removed;
        this.waitMillis = waitMillis;
        this.log = log;
        this.callers = callers;
        this.member = member;
        this.wallMillis = wallMillis;
        this.executor = executor;
    }

    /** Calls {@code endpoint}, and writes an audit record if the route is audited. */
    public CompletionStage<HttpReply> around(
            Router router,
            HttpCall call,
            ApiRoute route,
            Supplier<CompletionStage<HttpReply>> endpoint) {
        return route.rule().audited()
                ? new Request(router, call, route).run(endpoint)
                : endpoint.get();
    }

    /** The two resources of a request at one time. Each is null if it does not exist. */
    private record State(Object subject, Object also) {}

    private final class Request {
        private final Router router;
        private final HttpCall call;
        private final ApiRoute route;

        /**
         * The route's {@code changes} entry. Element 0 is the GET path of the resource that this
         * request changes, or empty if the route declares none. An optional element 1 is a regex
         * that selects the fields to compare.
         */
        private final String[] subject;

        private final AuditRecord.Request request;

        /**
         * The path and query of the resource that this request changes. Cached, because computing
         * it may parse the request body.
         */
        private String subjectTarget;

        /** The route's {@code also} entry: a name for its fields, a GET path and a condition. */
        private final String[] also;

        private State before;
        private String note = "";

        Request(Router router, HttpCall call, ApiRoute route) {
            this.router = router;
            this.call = call;
            this.route = route;
            subject = route.details().getOrDefault("changes", "").split(" ");
            also = route.details().getOrDefault("also", "").split(" ");
            request = describe(call, beginning(call.body()));
        }

        CompletionStage<HttpReply> run(Supplier<CompletionStage<HttpReply>> endpoint) {
            // Audit a member removal before it runs as well as after, because a member that removes
            // itself cannot write a record afterwards.
            boolean removal = route.group().equals("members") && route.method().equals("DELETE");
            CompletionStage<Void> begun =
                    removal
                            ? store(request, 0, "begun", List.of(), "")
                            : CompletableFuture.completedFuture(null);
            CompletionStage<HttpReply> response =
                    begun.thenCompose(stored -> readState())
                            .thenAccept(state -> before = state)
                            .thenComposeAsync(read -> endpoint.get(), endpointExecutor());
            return response.exceptionally(FailureReplies::failed)
                    .thenCompose(this::finish)
                    .handle((stored, failure) -> response)
                    .thenCompose(same -> same);
        }

        /**
         * Returns the executor that runs the endpoint: a pool if the request body is large.
         * Otherwise the body would be parsed on the shared thread that completed the preceding
         * audit read.
         */
        private Executor endpointExecutor() {
            return call.body().length > INLINE_BODY_BYTES_MAX
                    ? LARGE_BODIES.executor()
                    : Runnable::run;
        }

        private CompletionStage<Void> finish(HttpReply reply) {
            String result =
                    reply.body().length > RESPONSE_BYTES_MAX
                            ? beginning(reply.body())
                            : text(JsonDiff.parsed(reply.body()));
            if (reply.attachment().orElse(null) instanceof ChangeSummary.Source source) {
                return CompletableFuture.supplyAsync(source::summarize, LARGE_BODIES.executor())
                        .thenCompose(summary -> finish(reply.status(), result, summary));
            }
            return compareAndAppend(
                    reply.status(), cut(result, TEXT_CHARS_MAX), ChangeSummary.NONE);
        }

        /**
         * Records a request whose endpoint knows its exact effect. One without any effect is only
         * logged: TiDB sends several for each dropped table, and they would displace real changes.
         */
        private CompletionStage<Void> finish(long status, String result, ChangeSummary summary) {
            if (summary.text().isEmpty()) {
                AuditLog.logOnly(
                        new AuditRecord(request, status, result, List.of(), "changed nothing"));
                return CompletableFuture.completedFuture(null);
            }
            return compareAndAppend(status, result, summary);
        }

        private CompletionStage<Void> compareAndAppend(
                long status, String result, ChangeSummary summary) {
            return readState()
                    .thenApply(this::changes)
                    .thenCompose(changes -> {
                        String path =
                                changes.isEmpty()
                                        ? ""
                                        : cut(
                                                subjectTarget.replaceFirst("\\?$", ""),
                                                TEXT_CHARS_MAX);
                        return append(
                                new AuditRecord(
                                        request, status, result, path, changes, note, summary, ""));
                    });
        }

        private CompletionStage<State> readState() {
            return readSubject()
                    .thenCompose(state ->
                            also.length > 1 && note.isEmpty() && subjectTarget.matches(also[2])
                                    ? read(also[1], path -> ApiRoute.expand(path, this::segment))
                                            .thenApply(other -> new State(state, other))
                                    : CompletableFuture.completedFuture(new State(state, null)));
        }

        private CompletionStage<Object> read(String template, UnaryOperator<String> expand) {
            return CompletableFuture.completedFuture(template)
                    .thenApply(expand)
                    .thenCompose(target -> router.internalGet(call, target))
                    .thenApply(this::rememberIfLarge)
                    .orTimeout(waitMillis, TimeUnit.MILLISECONDS)
                    .handleAsync((reply, failure) -> state(reply), executor);
        }

        /**
         * Reads the current state of the resource that this request changes; null if it does not
         * exist. If the read fails or is too large, sets {@link #note} to explain that in the audit
         * record.
         */
        private CompletionStage<Object> readSubject() {
            if (wallMillis.getAsLong() < tooLargeUntil.getOrDefault(subject[0], 0L)) {
                note = "too large to compare";
            }
            if (removed.getAsBoolean()) {
                note = "could not be compared";
            }
            if (subject[0].isEmpty() || !note.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            return read(subject[0], this::subjectTarget);
        }

        private String subjectTarget(String template) {
            if (subjectTarget == null) {
                String path = ApiRoute.expand(template, this::segment);
                // Append the request's query string, because it may name the keyspace.
                subjectTarget = path.contains("?") ? path : path + "?" + call.rawQuery();
            }
            return subjectTarget;
        }

        /**
         * Checks the size of a resource that was read for auditing. A resource that is too large to
         * compare is not read again for a while. The check also runs on a response that arrives
         * after the read has timed out, which is typical of the largest resources.
         */
        private HttpReply rememberIfLarge(HttpReply reply) {
            if (reply.body().length > RESPONSE_BYTES_MAX) {
                tooLargeUntil.put(subject[0], wallMillis.getAsLong() + LARGE_SUBJECT_SKIP_MILLIS);
            }
            return reply;
        }

        private Object state(HttpReply reply) {
            if (reply != null && reply.body().length > RESPONSE_BYTES_MAX) {
                note = "too large to compare";
                return null;
            }
            Object body = reply == null ? null : JsonDiff.parsed(reply.body());
            // Treat a 5xx response as a failed read unless it says "not found": PD often responds
            // with 500 for an object that merely does not exist.
            if (reply == null
                    || (reply.status() >= 500
                            && !text(body).matches("(?s).*not (found|exist).*"))) {
                note = "could not be compared";
                return null;
            }
            return reply.status() == 200 ? body : null;
        }

        private String segment(String name) {
            int place = List.of(route.path().split("/")).indexOf("{" + name + "}");
            if (place >= 0) {
                return call.rawPath().split("/")[place];
            }
            return URLEncoder.encode(text(bodyField(name)), StandardCharsets.UTF_8)
                    .replace("+", "%20");
        }

        /** Returns a string or number field of the request body, or null. */
        private Object bodyField(String name) {
            try {
                Object value =
                        JsonTree.parseRequest(call.body()) instanceof Map<?, ?> body
                                ? body.get(name)
                                : null;
                return value instanceof String || value instanceof Number ? value : null;
            } catch (IllegalArgumentException | JsonTree.LimitException malformed) {
                return null;
            }
        }

        private List<FieldChange> changes(State after) {
            List<FieldChange> changes = new ArrayList<>();
            if (!note.isEmpty()) {
                return changes;
            }
            Pattern wanted = Pattern.compile(subject.length > 1 ? subject[1] : "");
            int bytes = 0;
            List<FieldChange> all =
                    new ArrayList<>(JsonDiff.between(before.subject(), after.subject()));
            all.addAll(
                    JsonDiff.between(
                            Collections.singletonMap(also[0], before.also()),
                            Collections.singletonMap(also[0], after.also())));
            for (FieldChange change : all) {
                if (!wanted.matcher(change.field()).lookingAt()) {
                    continue;
                }
                bytes += JsonTree.encode(change.toJson()).size();
                if (bytes > CHANGES_BYTES_MAX) {
                    note = "more changed than is listed";
                    break;
                }
                changes.add(change);
            }
            return changes;
        }
    }

    /** Stores a record. The future completes when it is stored, or after {@link #waitMillis}. */
    CompletableFuture<Void> store(
            AuditRecord.Request request,
            long status,
            String result,
            List<FieldChange> changes,
            String note) {
        return append(new AuditRecord(request, status, cut(result, TEXT_CHARS_MAX), changes, note));
    }

    private CompletableFuture<Void> append(AuditRecord record) {
        if (removed.getAsBoolean()) {
            AuditLog.logOnly(record);
            return CompletableFuture.completedFuture(null);
        }
        return callers.find(record.request())
                .completeOnTimeout("", waitMillis, TimeUnit.MILLISECONDS)
                .thenCompose(tidb -> log.append(record.withTidb(tidb)))
                .completeOnTimeout(null, waitMillis, TimeUnit.MILLISECONDS);
    }

    AuditRecord.Request describe(HttpCall call, String body) {
        return describe(
                call.caller().orElseGet(() -> claimedCaller(call)),
                call::field,
                call.method(),
                call.target(),
                body);
    }

    /**
     * Describes the caller while roles are off. Any client can claim to be forwarding a request, so
     * the address of the actual connection is always recorded too.
     */
    private static VerifiedCaller claimedCaller(HttpCall call) {
        String address = call.client().getHostString();
        return call.field(REDIRECTOR).isPresent()
                ? new VerifiedCaller(
                        "",
                        decoded(call.field(FORWARDED_NAME)),
                        decoded(call.field("X-Forwarded-For")),
                        (address + " " + call.certificateName()).strip(),
                        "")
                : new VerifiedCaller("", call.certificateName(), address, "", "");
    }

    /** Describes a request of either protocol, given a function that looks up its headers. */
    AuditRecord.Request describe(
            VerifiedCaller caller,
            Function<String, Optional<String>> headers,
            String method,
            String target,
            String body) {
        return new AuditRecord.Request(
                Instant.ofEpochMilli(wallMillis.getAsLong()).toString(),
                member,
                decoded(headers.apply("X-Caller-User")),
                decoded(headers.apply("X-Caller-ID").or(() -> headers.apply("User-Agent"))),
                name(caller.user()),
                caller.roles(),
                name(caller.certificate()),
                name(caller.address()),
                caller.via(),
                method,
                cut(target, TEXT_CHARS_MAX),
                body);
    }

    private static String decoded(Optional<String> header) {
        String value = header.orElse("");
        try {
            return name(URLDecoder.decode(value, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException notEncoded) {
            return name(value);
        }
    }

    /** Truncates a name that a client supplied. */
    static String name(String name) {
        return cut(name, NAME_CHARS_MAX);
    }

    private static String text(Object value) {
        return value instanceof String text ? text : JsonTree.encode(value).toUtf8();
    }

    /** Decodes the start of a body as text, up to the length that an audit record keeps. */
    static String beginning(byte[] body) {
        int length = Math.min(body.length, 4 * (TEXT_CHARS_MAX + 1));
        return cut(new String(body, 0, length, StandardCharsets.UTF_8), TEXT_CHARS_MAX);
    }

    private static String cut(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        return text.substring(0, text.offsetByCodePoints(charsMax + 1, -1)) + "...";
    }
}
