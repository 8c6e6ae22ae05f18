package org.pdtoolkit.pdapi.http.member;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.PdApi;

/**
 * Reloads the configuration of the member that receives the request: POST applies it, and GET only
 * validates it. Neither needs a quorum. PD does not have this endpoint.
 */
public final class ReloadEndpoints implements HttpEndpoints {
    private static final String PATH = PdApi.V1 + "/admin/reload";

    /** Rereads the configuration of this process. */
    public interface Reloader {
        /**
         * Validates the configuration and, unless this is a dry run, applies it. Blocks on files.
         *
         * @throws RejectedException if the configuration is invalid; nothing was applied
         */
        Result reload(boolean dryRun);
    }

    /**
     * The result of a successful reload.
     *
     * @param applied the options that changed, and {@code certificates} if a TLS file did
     * @param needsRestart the options that differ from their values in the running process
     */
    public record Result(List<String> applied, List<String> needsRestart, List<String> warnings) {}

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
        router.add("GET", PATH, (call, variables) -> submit(true))
                .add("POST", PATH, (call, variables) -> submit(false));
    }

    private CompletionStage<HttpReply> submit(boolean dryRun) {
        return pool.submit(() -> reload(dryRun)).exceptionally(FailureReplies::failed);
    }

    private HttpReply reload(boolean dryRun) {
        try {
            Result result = reloader.reload(dryRun);
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("applied", result.applied());
            json.put("needs_restart", result.needsRestart());
            json.put("warnings", result.warnings());
            return HttpResponses.tree(200, json);
        } catch (RejectedException e) {
            return HttpResponses.message(409, "configuration rejected: " + e.getMessage());
        }
    }
}
