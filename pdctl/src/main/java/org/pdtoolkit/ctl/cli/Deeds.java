package org.pdtoolkit.ctl.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.client.Answer;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** Writes that answer with a sentence: pd-ctl shows it behind its own word. */
public final class Deeds {
    private Deeds() {}

    /**
     * Posts an object and shows what PD says to it.
     *
     * @param what the deed, an infinitive
     */
    public static void post(Invocation call, String what, String path, Map<String, ?> body) {
        show(call, call.client().post(what, path, Json.compact(body)));
    }

    public static void show(Invocation call, Answer answer) {
        call.show(new Done(answer.message()));
    }

    /** For the few deeds whose answer pd-ctl shows as it came. */
    public static void tell(Invocation call, Answer answer) {
        call.show(said(answer.message(), answer.body() + "\n"));
    }

    /**
     * A deed for which pd-ctl has words of its own.
     *
     * @param raw what it prints
     */
    public static View said(String message, String raw) {
        Done done = new Done(message);
        return new View() {
            @Override
            public String raw() {
                return raw;
            }

            @Override
            public Object tree() {
                return done.tree();
            }

            @Override
            public Table table() {
                return new Table(List.of(), List.of(List.of(message)));
            }
        };
    }

    /** A deed that was done, with PD's words for it. */
    public record Done(String said) implements View {
        @Override
        public String raw() {
            return text() + "\n";
        }

        private String text() {
            return said.isEmpty() ? "Success!" : "Success! " + said;
        }

        @Override
        public Object tree() {
            Map<String, Object> tree = new LinkedHashMap<>();
            tree.put("status", "success");
            tree.put("message", said);
            return tree;
        }

        @Override
        public Table table() {
            return new Table(List.of(), List.of(List.of(text())));
        }
    }
}
