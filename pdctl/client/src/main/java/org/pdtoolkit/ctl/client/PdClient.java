package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SchedulingApi;

/**
 * The HTTP client for a PD cluster. Tries the endpoints in order until one succeeds; see {@link
 * Failover}.
 *
 * <p>A read request is retried on the next member after any failure that may be specific to one
 * member. A write request is retried only if it was never sent or a member refused to handle it, so
 * it is applied at most once.
 *
 * <p>Not thread-safe. The caller's {@link Cancellation} aborts a request.
 */
public final class PdClient {

    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long PAUSE_MILLIS_MAX = 800;

    private final Connection connection;
    private final Transport transport;
    // The index of the member that responded last. It is tried first, so a dead member delays only
    // one request.
    private int first;
    private int writeCount;
    private Runnable onWait;
    private Consumer<Request> dryRunListener;

    public PdClient(Connection connection) {
        this(
                connection,
                connection.transport() == null
                        ? Transport.network(connection)
                        : connection.transport());
    }

    private PdClient(Connection connection, Transport transport) {
        this.connection = connection;
        this.transport = transport;
    }

    /**
     * Returns a copy of this client for use on another thread. The copy has the same setting for
     * waiting for a leader, but does not print a note while it waits.
     */
    PdClient copyForThread() {
        PdClient other = new PdClient(connection, transport);
        other.first = first;
        other.onWait = onWait == null ? null : () -> {};
        return other;
    }

    /** Returns a client for reads that starts at the same member, and never waits for a leader. */
    public PdClient withoutWaiting() {
        return copyForThread().waitingForLeader(null);
    }

    /** Returns a client for reads that tries these addresses before the connection's own. */
    public PdClient preferring(List<Endpoint> preferred) {
        Set<Endpoint> all = new LinkedHashSet<>(preferred);
        all.addAll(connection.endpoints());
        return new PdClient(connection.withEndpoints(List.copyOf(all)), transport)
                .waitingForLeader(onWait);
    }

    public Connection connection() {
        return connection;
    }

    /**
     * Returns the current time, or under {@code --bundle} the time of the bundle. Ages and relative
     * times count from it.
     */
    public Instant now() {
        return connection.now();
    }

    /**
     * Sends a request without a body, and returns the response unparsed. A write is sent at most
     * once.
     *
     * @param what describes the request in error messages, such as "get the members"
     * @throws CtlException if the request fails; with {@link ExitCode#UNKNOWN_OUTCOME} if a write
     *     was sent but got no response
     */
    public Response call(String what, Route<?> route) {
        return call(new Request(what, route));
    }

    /** Like {@link #call(String, Route)}, with a record or a tree as the body. */
    public Response call(String what, Route<?> route, Object body) {
        return call(new Request(what, route, Json.compact(body)));
    }

    /** Like {@link #call(String, Route)}, and parses the response. */
    public <T> T get(String what, Route<T> route) {
        return Json.read(route, call(what, route).body());
    }

    /** Like {@link #get}, but a follower responds itself instead of forwarding to the leader. */
    public <T> T getLocal(String what, Route<T> route) {
        return Json.read(route, callLocal(what, route).body());
    }

    /** Like {@link #get}, but returns empty if the server lacks the endpoint. */
    public <T> Optional<T> getIfServed(String what, Route<T> route) {
        return CtlException.tolerating(CtlException::isMissingRoute, () -> get(what, route));
    }

    /**
     * Like {@link #get}, but returns empty if the server lacks the endpoint or the object, or has
     * no stores yet.
     */
    public <T> Optional<T> find(String what, Route<T> route) {
        return CtlException.tolerating(
                e -> e.isMissing() || e.is(Reason.NOT_BOOTSTRAPPED), () -> get(what, route));
    }

    /** Reads the member list from the PD leader. */
    public MemberApi.Members members() {
        return get("get the members", MemberApi.MEMBERS);
    }

    public List<String> schedulers() {
        return get("get the schedulers", SchedulingApi.SCHEDULERS);
    }

    public List<String> operators() {
        return get("get the operators", SchedulingApi.OPERATORS);
    }

    /** Like {@link #call(String, Route)}, but a follower responds itself. */
    public Response callLocal(String what, Route<?> route) {
        return call(new Request(what, route).local());
    }

    /** Sends a read request and streams the response, which may be large. */
    public void read(String what, Route<?> route, BodyReader reader) {
        read(new Request(what, route), reader);
    }

    /** Sends any read request and streams the response. */
    public void read(Request request, BodyReader reader) {
        try {
            call(request, reader);
        } catch (InvalidJsonException e) {
            throw Json.invalid(e);
        }
    }

    /**
     * Makes read requests retry while the cluster has no leader, until the request timeout expires.
     *
     * @param onWait a callback that runs at most once per request, when the first retry also finds
     *     no leader
     */
    public PdClient waitingForLeader(Runnable onWait) {
        this.onWait = onWait;
        return this;
    }

    /**
     * Sends any request. A write is sent at most once.
     *
     * @throws CtlException if the request fails
     */
    public Response call(Request request) {
        return request.isRead() || dryRunListener != null
                ? call(request, null)
                : WriteWatch.around(this, request, () -> call(request, null));
    }

    /**
     * Enables dry-run mode, in which the first write request is passed to {@code instead} and not
     * sent. Pass {@code null} to disable dry-run mode.
     */
    public PdClient dryRun(Consumer<Request> instead) {
        this.dryRunListener = instead;
        return this;
    }

    /**
     * Asks the server to validate a write request without applying it. The request is described in
     * the body of a GET, so a server without dry runs cannot mistake it for the write.
     *
     * @return the server's report, or {@code null} if the server cannot validate this request
     * @throws CtlException as the write itself would, if the server would reject it
     */
    public DryRunApi.Validation validate(Request write) {
        return validate(List.of(), List.of(write));
    }

    /**
     * Like {@link #validate(Request)}, for several requests in a row. An older server validates
     * only the last one.
     *
     * @param earlier requests that are assumed to be applied first; their changes are not reported
     */
    public DryRunApi.Validation validate(List<Request> earlier, List<Request> writes) {
        Request write = writes.getLast();
        DryRunApi.Write described = described(write, earlier, writes.subList(0, writes.size() - 1));
        Response answer;
        DryRunApi.Validation validation;
        try {
            answer = call(write.what(), DryRunApi.DRY_RUN, described);
            validation = DryRunApi.Validation.read(answer.body());
        } catch (InvalidJsonException e) {
            throw Json.invalid(e);
        } catch (CtlException e) {
            if (e.isMissingRoute()) {
                return null;
            }
            throw e;
        }
        DryRunApi.Report report = validation.report();
        if (!report.checked()) {
            return null;
        }
        Response predicted =
                new Response(answer.from(), report.status(), report.response(), answer.error());
        if (!predicted.ok()) {
            Request failed =
                    writes.size() == 1
                            ? write
                            : new Request(
                                    "apply all of these changes",
                                    "POST",
                                    DryRunApi.DRY_RUN.path(),
                                    null);
            throw Failures.report(failed, List.of(Failures.status(predicted)));
        }
        return validation;
    }

    private static DryRunApi.Write described(
            Request write, List<Request> earlier, List<Request> with) {
        return new DryRunApi.Write(
                write.method(), write.path(), write.body(), described(earlier), described(with));
    }

    private static String described(List<Request> writes) {
        return writes.isEmpty()
                ? ""
                : Json.compact(
                        writes.stream().map(one -> described(one, List.of(), List.of())).toList());
    }

    private Response call(Request request, BodyReader reader) {
        if (dryRunListener != null && !request.isRead()) {
            dryRunListener.accept(request);
            // Dry run: stop here, because later requests need this response.
            throw CtlException.alreadyReported(ExitCode.OK);
        }
        long start = System.nanoTime();
        long limit = connection.timeout().toNanos();
        boolean told = false;
        CtlException leaderless = null;
        long left = limit;
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
            List<Failures.Failure> failures = new ArrayList<>();
            Response answer = tryEachMember(request, reader, left, failures);
            if (answer != null) {
                return answer;
            }
            CtlException failure = Failures.report(request, failures);
            if (told && failure.exit() == ExitCode.UNKNOWN_OUTCOME) {
                // A retry timed out. Report the missing leader, which is the real cause.
                throw leaderless;
            }
            leaderless = failure;
            left = limit - (System.nanoTime() - start) - TimeUnit.MILLISECONDS.toNanos(pause);
            boolean passes = request.isRead() && failure.exit() == ExitCode.NO_LEADER;
            if (connection.isOffline() && failure.exit() != ExitCode.NOT_FOUND) {
                throw failure.withHint("this was the outcome when the bundle was collected");
            }
            if (onWait == null || !passes || left <= 0) {
                throw failure;
            }
            if (!told && pause > FIRST_PAUSE_MILLIS) {
                onWait.run();
                told = true;
            }
            pause(pause);
        }
    }

    /** Tries each member once. Returns {@code null} and fills {@code failures} if none succeeds. */
    private Response tryEachMember(
            Request request, BodyReader reader, long nanosMax, List<Failures.Failure> failures) {
        List<Endpoint> order = new ArrayList<>(connection.endpoints());
        Collections.rotate(order, -first);
        Failover members = new Failover(connection, order);
        while (members.hasNext()) {
            Endpoint endpoint = members.next(failures);
            Failures.Failure failure;
            boolean next;
            try {
                Cancellation.check();
                Response answer =
                        members.send(
                                endpoint,
                                request,
                                () -> transport.http(endpoint, request, reader, nanosMax));
                first = order.size() == 1 ? 0 : connection.endpoints().indexOf(endpoint);
                if (answer.ok()) {
                    writeCount += request.isRead() ? 0 : 1;
                    return answer;
                }
                failure = Failures.status(answer);
                boolean known = failure.exit() != ExitCode.NOT_FOUND;
                boolean repeatable =
                        request.isRead()
                                || ServerErrors.means(answer.message(), Reason.NOT_HANDLED);
                next = repeatable && answer.status() >= 500 && known;
            } catch (Dialer.NotSentException e) {
                Cancellation.check();
                failure = Failures.notSent(endpoint, e);
                next = true;
            } catch (IOException | RuntimeException e) {
                // Check for cancellation first. Ctrl-C closes the socket in the middle of a read,
                // and the JDK may report that as any kind of exception.
                Cancellation.check();
                if (e instanceof RuntimeException unexpected) {
                    throw unexpected;
                }
                failure = Failures.noResponse(request, endpoint, (IOException) e);
                next = request.isRead();
            }
            failures.add(failure);
            if (!next) {
                break;
            }
        }
        return null;
    }

    /** Returns the number of successful writes so far. */
    public int writeCount() {
        return writeCount;
    }

    /**
     * Sleeps between two polls. Returns at once under {@code --bundle}, where nothing changes.
     *
     * @throws CtlException with {@link ExitCode#INTERRUPTED} if cancelled during the sleep
     */
    public void pause(long millis) {
        Cancellation.pause(connection.isOffline() ? 0 : millis);
    }
}
