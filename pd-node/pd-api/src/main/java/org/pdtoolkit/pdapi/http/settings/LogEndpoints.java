package org.pdtoolkit.pdapi.http.settings;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;

/** HTTP endpoint that sets the log level of the member that receives the request. */
public final class LogEndpoints implements HttpEndpoints {
    private final PdCluster cluster;
    private final ConfigItems items;

    public LogEndpoints(PdCluster cluster, ConfigItems items) {
        this.cluster = cluster;
        this.items = items;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster).addUnchecked(AdminApi.SET_LOG_LEVEL, this::set);
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        try {
            Object level = JsonBody.value(call);
            if (level != null && !(level instanceof String)) {
                throw JsonBody.typeMismatch(level, "Go value of type string");
            }
            items.setLogLevel(level == null ? "" : (String) level);
            return V2Api.done(HttpResponses.message(200, "The log level is updated."));
        } catch (BadRequestException | ApiException e) {
            return V2Api.done(ClusterRoutes.failed(e, 400));
        }
    }
}
