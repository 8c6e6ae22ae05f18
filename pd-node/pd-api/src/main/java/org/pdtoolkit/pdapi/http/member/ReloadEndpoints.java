package org.pdtoolkit.pdapi.http.member;

import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AdminApi.Reload;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.errors.FailureReplies;

/**
 * Reloads the configuration of the member that receives the request: POST applies it, and GET only
 * validates it. Neither needs a quorum. PD does not have this endpoint.
 */
public final class ReloadEndpoints implements HttpEndpoints {

    /** Rereads the configuration of this process. */
    public interface Reloader {
        /**
         * Validates the configuration and, unless this is a dry run, applies it. Blocks on files.
         *
         * @throws RejectedException if the configuration is invalid; nothing was applied
         */
        Reload reload(boolean dryRun);
    }

    /** The new configuration cannot be used. The message gives the reasons on one line. */
    public static final class RejectedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public RejectedException(String reasons) {
            super(reasons, null, false, false);
        }
    }

    private final Reloader reloader;
    private final BackgroundPool pool;

    /**
     * Creates the endpoints.
     *
     * @param pool runs the reloader
     */
    public ReloadEndpoints(Reloader reloader, BackgroundPool pool) {
        this.reloader = reloader;
        this.pool = pool;
    }

    @Override
    public void addTo(Router router) {
        router.add(AdminApi.CHECK_RELOAD, (call, variables) -> submit(true))
                .add(AdminApi.RELOAD, (call, variables) -> submit(false));
    }

    private CompletionStage<HttpReply> submit(boolean dryRun) {
        return pool.submit(() -> reload(dryRun)).exceptionally(FailureReplies::failed);
    }

    private HttpReply reload(boolean dryRun) {
        try {
            return HttpResponses.ok(reloader.reload(dryRun));
        } catch (RejectedException e) {
            return HttpResponses.message(409, "configuration rejected: " + e.getMessage());
        }
    }
}
