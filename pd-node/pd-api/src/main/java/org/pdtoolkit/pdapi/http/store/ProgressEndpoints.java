package org.pdtoolkit.pdapi.http.store;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.cluster.StoreProgress;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** HTTP endpoint for the progress of stores that are Preparing or Removing. */
public final class ProgressEndpoints implements HttpEndpoints {
    private final PdCluster pdCluster;
    private final StoreQueries stores;

    public ProgressEndpoints(PdCluster pdCluster, StoreQueries stores) {
        this.pdCluster = pdCluster;
        this.stores = stores;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster).add(StoreApi.PROGRESS, this::progress);
    }

    private CompletionStage<HttpReply> progress(HttpCall call, List<String> variables) {
        String text = Query.first(call, "id");
        if (!text.isEmpty()) {
            long id = GoNumbers.parseQueryId(text);
            return stores.progress(id)
                    .thenApply(found -> json(found, id, "the given store ID: " + text));
        }
        String name = Query.first(call, "action");
        if (name.isEmpty()) {
            throw new ApiException(RequestErrors.QUERY_MISSING);
        }
        String missing = "the action: " + name;
        for (StoreProgress.Action action : StoreProgress.Action.values()) {
            if (text(action).equals(name)) {
                return stores.progress(action).thenApply(found -> json(found, 0, missing));
            }
        }
        throw new ApiException(RequestErrors.PROGRESS_MISSING, missing);
    }

    private static String text(StoreProgress.Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Renders the progress.
     *
     * @param store the store id, or 0 for the average of all stores
     */
    private static HttpReply json(Optional<StoreProgress> found, long store, String asked) {
        StoreProgress progress =
                found.orElseThrow(() -> new ApiException(RequestErrors.PROGRESS_MISSING, asked));
        return HttpResponses.ok(
                new StoreApi.Progress(
                        text(progress.action()),
                        store,
                        progress.done(),
                        progress.mibPerSecond(),
                        progress.secondsLeft()));
    }
}
