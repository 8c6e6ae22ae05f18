package org.pdtoolkit.pdapi.http.settings;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.cluster.record.BadValue;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.WholeConfig;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadBody;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.Refusal;

/**
 * HTTP endpoints under {@code /config}: the whole configuration, and each section of the replicated
 * settings.
 */
public final class ConfigEndpoints implements HttpEndpoints {
    private static final String UPDATED = "The config is updated.";

    private final PdCluster cluster;
    private final ReplicatedConfig config;
    private final WholeConfig node;
    private final WholeConfig standard;
    private final ConfigItems items;

    /**
     * Creates the endpoints.
     *
     * @param standard the configuration of a member with all defaults
     */
    public ConfigEndpoints(
            PdCluster cluster,
            ReplicatedConfig config,
            WholeConfig node,
            WholeConfig standard,
            ConfigItems items) {
        this.cluster = cluster;
        this.config = config;
        this.node = node;
        this.standard = standard;
        this.items = items;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .always("GET", "/config", this::whole)
                .always("POST", "/config", this::set)
                .always("GET", "/config/default", (call, variables) -> done(standardConfig()))
                .always("GET", "/config/schedule", shown(ConfigView::schedule))
                .always("POST", "/config/schedule", this::setSchedule)
                .always("GET", "/config/replicate", section("replication"))
                .always("POST", "/config/replicate", merging("replication", UPDATED))
                .always("GET", "/config/pd-server", section("pd-server"))
                .always("GET", "/config/replication-mode", section("replication-mode"))
                .always(
                        "POST",
                        "/config/replication-mode",
                        merging("replication-mode", "The replication mode config is updated."))
                .always("GET", "/config/label-property", shown(ConfigView::labelProperties))
                .always("POST", "/config/label-property", this::setLabelProperty)
                .always(
                        "GET",
                        "/config/cluster-version",
                        shown(document -> document.clusterVersion().toString()))
                .always("POST", "/config/cluster-version", this::setClusterVersion);
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    private HttpReply standardConfig() {
        Map<String, Object> whole = standard.whole(ConfigDocument.EMPTY);
        whole.put("schedule", ConfigView.section(ConfigDocument.EMPTY, "schedule"));
        whole.put("label-property", null);
        return Replies.tree(200, whole);
    }

    private CompletionStage<HttpReply> whole(HttpCall call, List<String> variables) {
        return config.read()
                .thenCombine(
                        items.controller(),
                        (document, controller) -> {
                            Map<String, Object> whole = node.whole(document);
                            whole.put("controller", controller);
                            return Replies.tree(200, whole);
                        });
    }

    private HttpEndpoint shown(Function<ConfigDocument, Object> view) {
        return (call, variables) ->
                config.read().thenApply(document -> Replies.tree(200, view.apply(document)));
    }

    private HttpEndpoint section(String name) {
        return shown(document -> ConfigView.section(document, name));
    }

    /** Sets settings of any section by name. As in PD, every failure has status 400. */
    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        CompletableFuture<String> answer;
        try {
            Map<String, Object> values = JsonBody.object(call);
            String seconds = Query.first(call, "ttlSecond");
            answer =
                    seconds.isEmpty()
                            ? items.set(values).thenApply(set -> UPDATED)
                            : setFor(values, GoNumbers.whole(seconds));
        } catch (BadBody | Refusal e) {
            return done(Replies.message(400, e.getMessage()));
        }
        return answer.handle(
                (text, failure) ->
                        failure == null
                                ? Replies.message(200, text)
                                : Replies.message(
                                        400, ClusterRoutes.text(KvException.unwrapped(failure))));
    }

    private CompletableFuture<String> setFor(Map<String, Object> values, long seconds) {
        return config.changeFor(values, seconds)
                .thenApply(
                        set ->
                                seconds == 0
                                        ? "The ttl config is deleted."
                                        : "The ttl config is updated.");
    }

    private CompletionStage<HttpReply> setSchedule(HttpCall call, List<String> variables) {
        Map<String, Object> values;
        try {
            values = JsonBody.object(call);
        } catch (BadBody e) {
            return done(Replies.message(400, e.getMessage()));
        }

        return merged("schedule", values, UPDATED);
    }

    private HttpEndpoint merging(String section, String text) {
        return (call, variables) -> merged(section, JsonBody.object(call), text);
    }

    private CompletionStage<HttpReply> merged(
            String section, Map<String, Object> values, String text) {
        return changed(config.merge(section, values), text);
    }

    private static CompletionStage<HttpReply> changed(CompletionStage<Void> change, String text) {
        return change.handle(
                (set, failure) -> {
                    Throwable cause = failure == null ? null : KvException.unwrapped(failure);
                    if (cause instanceof BadValue bad) {
                        return bad.ofDecoder()
                                ? new BadBody(bad.getMessage(), 0).reply()
                                : Replies.coded(500, "internal", bad.getMessage(), Replies.NO_DATA);
                    }
                    return cause == null ? Replies.message(200, text) : ClusterRoutes.failed(cause);
                });
    }

    private CompletionStage<HttpReply> setLabelProperty(HttpCall call, List<String> variables) {
        Map<String, String> input = JsonBody.texts(call);
        String action = input.getOrDefault("action", "");
        if (!action.equals("set") && !action.equals("delete")) {
            throw new Refusal(ConfigErrors.LABEL_ACTION, action);
        }
        String type = input.getOrDefault("type", "");
        String key = input.getOrDefault("label-key", "");
        String value = input.getOrDefault("label-value", "");
        return changed(config.setLabelProperty(type, key, value, action.equals("set")), UPDATED);
    }

    private CompletionStage<HttpReply> setClusterVersion(HttpCall call, List<String> variables) {
        String version = JsonBody.texts(call).get("cluster-version");
        if (version == null) {
            throw new BadBody(ConfigErrors.VERSION_MISSING.text(), 0);
        }
        return items.setClusterVersion(version)
                .handle(
                        (set, failure) -> {
                            Throwable cause =
                                    failure == null ? null : KvException.unwrapped(failure);
                            if (cause instanceof Refusal refused) {
                                return Replies.coded(
                                        500, "internal", refused.getMessage(), Replies.NO_DATA);
                            }
                            return cause == null
                                    ? Replies.message(200, "The cluster version is updated.")
                                    : ClusterRoutes.failed(cause);
                        });
    }
}
