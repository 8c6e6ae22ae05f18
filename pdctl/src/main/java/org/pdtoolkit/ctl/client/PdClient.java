package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Asks the members of one cluster, in order, until one answers.
 *
 * <p>A read goes on to the next member after any failure that another member might not have; a
 * write goes on only when nothing of it was sent, so nothing is ever done twice.
 *
 * <p>Thread: one caller at a time, which its {@link Cancellation} breaks off.
 */
public final class PdClient {
    private static final long FIRST_PAUSE_MILLIS = 100;
    private static final long PAUSE_MILLIS_MAX = 800;

    private final Connection connection;
    private final HttpExchange exchange;
    // The member that answered last is asked first next time: a dead one costs its delay once.
    private int first;
    private int changes;
    private Runnable onWait;
    private Consumer<Request> rehearsal;

    public PdClient(Connection connection) {
        this(connection, new HttpExchange(connection));
    }

    private PdClient(Connection connection, HttpExchange exchange) {
        this.connection = connection;
        this.exchange = exchange;
    }

    /** One for another thread. It waits for a leader as this one does, which tells of it. */
    PdClient beside() {
        PdClient other = new PdClient(connection, exchange);
        other.first = first;
        other.onWait = onWait == null ? null : () -> {};
        return other;
    }

    public Connection connection() {
        return connection;
    }

    /**
     * Reads.
     *
     * @param what the deed for messages, an infinitive such as "get the members"
     * @throws CtlException when no member carried it out
     */
    public Answer get(String what, String path) {
        return call(new Request(what, "GET", path, null));
    }

    /** Reads from the member asked itself, even when it is no leader. */
    public Answer getLocal(String what, String path) {
        return call(new Request(what, "GET", path, null).local());
    }

    /**
     * Writes, at most once.
     *
     * @param json the body, or {@code null} for none
     * @throws CtlException {@link ExitCode#UNKNOWN_OUTCOME} when it was sent and not answered
     */
    public Answer post(String what, String path, String json) {
        return call(new Request(what, "POST", path, json));
    }

    /** Removes, at most once, as {@link #post} does. */
    public Answer delete(String what, String path) {
        return delete(what, path, null);
    }

    /** Removes what {@code json} names, at most once. */
    public Answer delete(String what, String path, String json) {
        return call(new Request(what, "DELETE", path, json));
    }

    /** Reads an answer that may be large, as it comes. */
    public void read(String what, String path, BodyReader reader) {
        call(new Request(what, "GET", path, null), reader);
    }

    /**
     * While the leadership changes hands no member can answer, but soon somebody will: reads are
     * tried again within the time limit, with this told once when it takes more than a moment.
     */
    public PdClient waitingForLeader(Runnable onWait) {
        this.onWait = onWait;
        return this;
    }

    /**
     * Any other call; one that is no read is made at most once.
     *
     * @throws CtlException when no member carried it out
     */
    public Answer call(Request request) {
        return call(request, null);
    }

    /** The first request that would change something goes to this instead of PD. */
    public PdClient rehearsing(Consumer<Request> instead) {
        this.rehearsal = instead;
        return this;
    }

    private Answer call(Request request, BodyReader reader) {
        if (rehearsal != null && !request.isRead()) {
            rehearsal.accept(request);
            // What comes behind it depends on an answer that there is none of.
            throw CtlException.told(ExitCode.OK);
        }
        long start = System.nanoTime();
        long limit = connection.timeout().toNanos();
        boolean told = false;
        CtlException leaderless = null;
        long left = limit;
        for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
            List<Failures.Failure> failures = new ArrayList<>();
            Answer answer = round(request, reader, left, failures);
            if (answer != null) {
                return answer;
            }
            CtlException failure = Failures.report(request, failures);
            if (told && failure.exit() == ExitCode.UNKNOWN_OUTCOME) {
                // The time ran out in the middle of one more try; there is still no leader.
                throw leaderless;
            }
            leaderless = failure;
            left = limit - (System.nanoTime() - start) - TimeUnit.MILLISECONDS.toNanos(pause);
            boolean passes = request.isRead() && failure.exit() == ExitCode.NO_LEADER;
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

    /** Asks each member once; {@code null} when none carried it out. */
    private Answer round(
            Request request, BodyReader reader, long nanosMax, List<Failures.Failure> failures) {
        int count = connection.endpoints().size();
        int start = first;
        for (int i = 0; i < count; i++) {
            int index = (start + i) % count;
            Endpoint endpoint = connection.endpoints().get(index);
            Failures.Failure failure;
            boolean next;
            try {
                Cancellation.check();
                Answer answer = exchange.run(endpoint, request, reader, nanosMax);
                first = index;
                if (answer.ok()) {
                    changes += request.isRead() ? 0 : 1;
                    return answer;
                }
                failure = Failures.status(answer);
                boolean known = failure.exit() != ExitCode.NOT_FOUND;
                next = request.isRead() && answer.status() >= 500 && known;
            } catch (Dial.NotSentException e) {
                Cancellation.check();
                failure = Failures.notSent(endpoint, e.getCause());
                next = true;
            } catch (IOException | RuntimeException e) {
                // Closing a connection under its reader may surface as any exception of the JDK.
                Cancellation.check();
                if (e instanceof RuntimeException unexpected) {
                    throw unexpected;
                }
                failure = Failures.unanswered(request, endpoint, (IOException) e);
                next = request.isRead();
            }
            failures.add(failure);
            if (!next) {
                break;
            }
        }
        return null;
    }

    /** How many writes were carried out so far. */
    public int changes() {
        return changes;
    }

    /**
     * Waits between two looks at the cluster.
     *
     * @throws CtlException {@link ExitCode#INTERRUPTED} when cancelled meanwhile
     */
    public void pause(long millis) {
        Cancellation.pause(millis);
    }
}
