package org.pdtoolkit.ctl.cli;

import java.util.Map;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * Prints the result of a write request. Like pd-ctl, prints "Success!" followed by PD's message.
 */
public final class WriteResults {
    private WriteResults() {}

    /** Sends a write with a record or a tree as its body, and prints PD's response. */
    public static void post(Invocation call, String what, Route<?> route, Object body) {
        show(call, send(call, what, route, body));
    }

    /** Sends a write through {@link Confirmation#send}, and returns PD's response. */
    public static Response send(Invocation call, String what, Route<?> route, Object body) {
        return Confirmation.send(call, new Request(what, route, Json.compact(body)));
    }

    public static void show(Invocation call, Response answer) {
        call.show(new Done(answer.message()));
    }

    /** Prints the response body unchanged, as pd-ctl does for a few commands. */
    public static void showRaw(Invocation call, Response answer) {
        call.show(raw(answer));
    }

    /** Returns the result that {@link #showRaw} prints. */
    public static View raw(Response answer) {
        return withMessage(answer.message(), answer.body() + "\n");
    }

    /**
     * Returns the printable result of a write request for which pd-ctl prints a message of its own
     * instead of PD's response.
     *
     * @param raw the exact output of pd-ctl
     */
    public static View withMessage(String message, String raw) {
        return new Done(message, message, raw);
    }

    /**
     * A successful write and the message that PD returned.
     *
     * @param text the only cell of the table
     */
    public record Done(String message, String text, String raw) implements View {
        public Done(String message) {
            this(message, success(message), success(message) + "\n");
        }

        private static String success(String message) {
            return message.isEmpty() ? "Success!" : "Success! " + message;
        }

        @Override
        public Object tree() {
            return View.success(Map.of("message", message)).tree();
        }

        @Override
        public Table table() {
            return Table.ofRow(text);
        }
    }
}
