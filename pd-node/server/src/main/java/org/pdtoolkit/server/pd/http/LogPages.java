package org.pdtoolkit.server.pd.http;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.settings.ConfigItems;
import org.pdtoolkit.server.port.HttpCall;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.rest.BadBody;
import org.pdtoolkit.server.rest.JsonBody;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Replies;
import org.pdtoolkit.server.rest.Router;
import org.pdtoolkit.server.rest.SecondApi;

/** How much the member that is asked writes into its log. */
public final class LogPages implements Pages {
    private final PdCluster cluster;
    private final ConfigItems items;

    public LogPages(PdCluster cluster, ConfigItems items) {
        this.cluster = cluster;
        this.items = items;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster).always("POST", "/admin/log", this::set);
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        try {
            Object level = JsonBody.value(call);
            if (level != null && !(level instanceof String)) {
                throw JsonBody.unfit(level, "Go value of type string");
            }
            items.setLogLevel(level == null ? "" : (String) level);
            return SecondApi.done(Replies.message(200, "The log level is updated."));
        } catch (BadBody | Refusal e) {
            return SecondApi.done(Replies.message(400, e.getMessage()));
        }
    }
}
