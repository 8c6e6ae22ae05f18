package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;

/** A request that a view of {@code top} repeats in the background, and its latest outcome. */
final class TopRead<T> implements AutoCloseable {
    /** Keeps an expensive request from using more than about a tenth of PD's time. */
    private static final int BACK_OFF = 10;

    private record Outcome<T>(T value, String problem, LocalTime time) {}

    private final TopFeed<Outcome<T>> feed;
    private Outcome<T> shown;

    TopRead(Supplier<T> request, Duration interval) {
        feed =
                new TopFeed<>(
                        () -> attempt(request),
                        null,
                        interval,
                        outcome -> outcome.value() == null ? 0 : BACK_OFF);
    }

    private static <T> Outcome<T> attempt(Supplier<T> request) {
        LocalTime time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS);
        try {
            return new Outcome<>(request.get(), "", time);
        } catch (CtlException e) {
            Cancellation.check();
            return new Outcome<>(null, e.getMessage(), time);
        }
    }

    /** Takes a new outcome, and returns whether there was one. A pause admits only the first. */
    boolean refresh(boolean paused) {
        Outcome<T> fresh = paused && shown != null ? null : feed.take();
        shown = fresh == null ? shown : fresh;
        return fresh != null;
    }

    /** Returns the result, or {@code null} if the request is still running or has failed. */
    T value() {
        return shown == null ? null : shown.value();
    }

    /** Returns why there is no {@link #value}. */
    String problem() {
        return shown == null ? "waiting for PD..." : shown.problem();
    }

    /** Returns a title with the time of the outcome, which a slow request leaves behind. */
    String title(String name) {
        return shown == null
                ? name
                : name + " (read at " + DateTimeFormatter.ISO_LOCAL_TIME.format(shown.time()) + ")";
    }

    @Override
    public void close() {
        feed.close();
    }
}
