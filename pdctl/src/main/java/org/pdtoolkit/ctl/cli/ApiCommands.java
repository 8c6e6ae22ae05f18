package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * Helpers for commands that call one PD endpoint and print the response, as most pd-ctl commands
 * do.
 */
public final class ApiCommands {

    private ApiCommands() {}

    /**
     * Creates a command that prints the response of a GET request.
     *
     * @param what describes the request in error messages, such as "get the members"
     */
    public static CommandNode node(String name, String summary, String what, Route<?> route) {
        return CommandNode.command(name, summary, showing(what, route));
    }

    /** Returns the action that prints the response of a route. */
    public static Action showing(String what, Route<?> route) {
        return call -> show(call, what, route);
    }

    public static void show(Invocation call, String what, Route<?> route) {
        show(call, call.client().call(what, route));
    }

    public static void show(Invocation call, Request request) {
        show(call, call.client().call(request));
    }

    public static void show(Invocation call, Response answer) {
        call.show(View.body(answer.body() + "\n"));
    }

    /** Prints the response of a GET request, using {@code columns} for the table format. */
    public static void show(
            Invocation call, String what, Route<?> route, Function<Object, Table> columns) {
        call.show(new TabularResponse(call.client().call(what, route).body() + "\n", columns));
    }

    /** Returns a copy of the JSON tree with all object keys sorted, as Go serializes maps. */
    public static Object sorted(Object tree) {
        if (tree instanceof Map<?, ?> map) {
            Map<String, Object> all = new TreeMap<>();
            map.forEach((name, value) -> all.put(name.toString(), sorted(value)));
            return all;
        }
        return tree instanceof List<?> list
                ? list.stream().map(ApiCommands::sorted).toList()
                : tree;
    }

    /**
     * Sends a GET request to an endpoint that only pd-node serves (upstream's pd-server does not),
     * and returns the response body.
     *
     * @param what a plural noun for the returned records, used in error messages
     */
    public static String getPdNodeOnly(Invocation call, String what, Route<?> route) {
        try {
            return call.client().call("get the " + what, route).body() + "\n";
        } catch (CtlException e) {
            throw e.isMissingRoute()
                    ? CtlException.failed(
                            "this server does not record " + what,
                            "the command needs pd-node; on pd-server, search the log")
                    : e;
        }
    }
}
