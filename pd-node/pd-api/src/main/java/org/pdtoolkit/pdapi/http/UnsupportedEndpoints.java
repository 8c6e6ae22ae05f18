package org.pdtoolkit.pdapi.http;

import java.util.List;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;

/**
 * Handles the PD endpoints that pd-node does not implement. They respond with an explanation, so
 * that users do not mistake a 404 for a typo in the path. If a default build of PD lacks the
 * feature too, the HTTP status is the one that PD returns.
 */
public final class UnsupportedEndpoints implements HttpEndpoints {
    private static final String PLUGIN =
            "plugin is not supported: pd-node cannot run PD's Go plugins";

    @Override
    public void addTo(Router router) {
        router.add("POST", PdApi.V1 + "/plugin", notImplemented("load " + PLUGIN))
                .add("DELETE", PdApi.V1 + "/plugin", notImplemented("unload " + PLUGIN));
        HttpEndpoint noProfiles =
                notImplemented(
                        "Go profiles are not available: pd-node runs on the JVM; use jcmd or JFR");
        for (String path :
                List.of(
                        PdApi.V1 + "/debug/pprof/{name}",
                        "/debug/pprof/",
                        "/debug/pprof/{name}",
                        "/debug/vars")) {
            router.add(Router.ANY, path, noProfiles);
        }
        String resources = Router.RESOURCE_ROOT + "api/v1";
        router.add(
                        "POST",
                        resources + "/primary/transfer",
                        notImplemented(
                                "not supported, because the resource manager always"
                                        + " runs on the PD leader; use /pd/api/v1/leader/transfer"))
                .add(
                        "PUT",
                        resources + "/admin/log",
                        notImplemented(
                                "not supported, because the resource manager always"
                                        + " runs on the PD leader; use /pd/api/v1/admin/log"))
                .add(
                        "POST",
                        resources + "/config/controller/ru-version/{keyspace}",
                        notImplemented(
                                "setting the request unit version per keyspace is not supported"));
        // Respond to metric queries with the error that PD returns when pd-server.metric-storage is
        // not set.
        HttpEndpoint noStorage =
                (call, variables) ->
                        V2Api.done(
                                HttpReply.of(
                                        502,
                                        HttpResponses.JSON_V2,
                                        "{\"status\":\"error\",\"errorType\":\"proxy\","
                                                + "\"error\":\"metric query failed\"}"));
        for (String name : List.of("query", "query_range")) {
            router.add("GET", PdApi.V1 + "/metric/" + name, noStorage)
                    .add("POST", PdApi.V1 + "/metric/" + name, noStorage);
        }
        // Reject requests to persist a file. PD uses them to copy DR_STATE to other members, but
        // here each member writes its own DR_STATE file in dr-auto-sync mode.
        router.add(
                "POST",
                PdApi.V1 + "/admin/persist-file/{name}",
                (call, variables) ->
                        V2Api.done(
                                variables.get(0).equals("DR_STATE")
                                        ? HttpReply.of(
                                                501,
                                                HttpResponses.TEXT,
                                                "not supported: each pd-node member"
                                                        + " writes its own DR_STATE file")
                                        : HttpReply.of(
                                                500,
                                                "text/plain; charset=UTF-8",
                                                "Invalid file name")));
        router.add(
                "GET",
                HttpApi.DASHBOARD + "/",
                (call, variables) ->
                        V2Api.done(HttpReply.of(200, HttpResponses.TEXT, HttpApi.DASHBOARD_HELP)));
    }

    private static HttpEndpoint notImplemented(String text) {
        return (call, variables) -> V2Api.done(HttpReply.of(501, HttpResponses.TEXT, text));
    }
}
