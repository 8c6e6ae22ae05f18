package org.pdtoolkit.ctl.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.ctl.client.Answer;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** Reads a page of PD and shows it as it came: most words of pd-ctl do no more. */
public final class Pages {
    public static final String CONFIG = "/pd/api/v1/config";

    private Pages() {}

    /**
     * A word that shows one page.
     *
     * @param what the deed for messages, an infinitive
     */
    public static Node node(String name, String summary, String what, String path) {
        return Node.command(name, summary, call -> show(call, what, path));
    }

    public static void show(Invocation call, String what, String path) {
        show(call, call.client().get(what, path));
    }

    public static void show(Invocation call, Request request) {
        show(call, call.client().call(request));
    }

    public static void show(Invocation call, Answer answer) {
        call.show(View.body(answer.body() + "\n"));
    }

    /** Shows a page for which people get columns that fit it. */
    public static void show(
            Invocation call, String what, String path, Function<Object, Table> columns) {
        call.show(new Tabled(call.client().get(what, path).body() + "\n", columns));
    }

    /** The same value with the names of all its objects in order, as Go writes its maps. */
    public static Object sorted(Object tree) {
        if (tree instanceof Map<?, ?> map) {
            Map<String, Object> all = new TreeMap<>();
            map.forEach((name, value) -> all.put(name.toString(), sorted(value)));
            return all;
        }
        return tree instanceof List<?> list ? list.stream().map(Pages::sorted).toList() : tree;
    }

    /** One segment of a path. */
    public static String segment(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * The text of a page that pd-node has and PD lacks.
     *
     * @param what the records on it, a plural
     */
    public static String ofPdNode(Invocation call, String what, String path) {
        try {
            return call.client().get("get the " + what, path).body() + "\n";
        } catch (CtlException e) {
            throw e.getMessage().contains("404 page not found")
                    ? new CtlException(
                            ExitCode.FAILED,
                            "this server does not keep its " + what,
                            "pd-node does; PD's log has them")
                    : e;
        }
    }
}
