package org.pdtoolkit.pdapi.http;

import java.util.List;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;

/**
 * HttpEndpoints of PD whose subject pd-node does not have. They say so, so that nobody takes it for
 * a mistake in the path. Where PD's own builds lack the subject too, the words are theirs.
 */
public final class AbsentEndpoints implements HttpEndpoints {
    private static final String PLUGIN =
            "plugin is disabled, please `PLUGIN=1 $(MAKE) pd-server` first";

    @Override
    public void addTo(Router router) {
        router.add("POST", PdApi.V1 + "/plugin", absent("load " + PLUGIN))
                .add("DELETE", PdApi.V1 + "/plugin", absent("unload " + PLUGIN));
        HttpEndpoint noProfiles = absent("profiles are Go's: use jcmd and JFR on this server");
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
                        absent("the PD leader manages resources: use /pd/api/v1/leader/transfer"))
                .add(
                        "PUT",
                        resources + "/admin/log",
                        absent("the PD leader manages resources: use /pd/api/v1/admin/log"))
                .add(
                        "POST",
                        resources + "/config/controller/ru-version/{keyspace}",
                        absent("versions of request units by keyspace are not built"));
        // As PD answers while pd-server.metric-storage names none.
        HttpEndpoint noStorage =
                (call, variables) ->
                        V2Api.done(
                                HttpReply.of(
                                        502,
                                        Replies.JSON_V2,
                                        "{\"status\":\"error\",\"errorType\":\"proxy\","
                                                + "\"error\":\"metric query failed\"}"));
        for (String name : List.of("query", "query_range")) {
            router.add("GET", PdApi.V1 + "/metric/" + name, noStorage)
                    .add("POST", PdApi.V1 + "/metric/" + name, noStorage);
        }
        // With replication-mode dr-auto-sync every member writes the file by itself.
        router.add(
                "POST",
                PdApi.V1 + "/admin/persist-file/{name}",
                (call, variables) ->
                        V2Api.done(
                                variables.get(0).equals("DR_STATE")
                                        ? HttpReply.of(
                                                501,
                                                Replies.TEXT,
                                                "members of this server keep DR_STATE themselves")
                                        : HttpReply.of(
                                                500,
                                                "text/plain; charset=UTF-8",
                                                "Invalid file name")));
        router.add(
                "GET",
                HttpApi.DASHBOARD + "/",
                (call, variables) ->
                        V2Api.done(HttpReply.of(200, Replies.TEXT, "Dashboard is not built.\n")));
    }

    private static HttpEndpoint absent(String text) {
        return (call, variables) -> V2Api.done(HttpReply.of(501, Replies.TEXT, text));
    }
}
