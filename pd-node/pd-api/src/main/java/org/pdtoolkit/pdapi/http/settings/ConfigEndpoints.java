package org.pdtoolkit.pdapi.http.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.settings.ConfigItems;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.settings.WholeConfig;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.access.RoleFilter;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * HTTP endpoints under {@code /config}: the whole configuration, and each section of the replicated
 * settings.
 */
public final class ConfigEndpoints implements HttpEndpoints {
    private static final String UPDATED = "The config is updated.";

    /** The sections and settings that have a route of their own, whose roles apply to them. */
    private static final Map<String, String> OWN_ROUTES =
            Map.of(
                    "cluster-version", "POST v1/config/cluster-version",
                    "replication-mode", "POST v1/config/replication-mode",
                    "log", "POST v1/admin/log",
                    "controller", "POST rm/config/controller",
                    "keyspace.meta-service-groups", "PATCH v2/meta-service-groups",
                    "keyspace.pre-alloc", "POST v2/keyspaces");

    private final PdCluster cluster;
    private final ReplicatedConfig config;
    private final WholeConfig node;
    private final WholeConfig defaults;
    private final ConfigItems items;

    /**
     * Creates the endpoints.
     *
     * @param defaults the configuration of a member with all defaults
     */
    public ConfigEndpoints(
            PdCluster cluster,
            ReplicatedConfig config,
            WholeConfig node,
            WholeConfig defaults,
            ConfigItems items) {
        this.cluster = cluster;
        this.config = config;
        this.node = node;
        this.defaults = defaults;
        this.items = items;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .addUnchecked(ConfigApi.ALL, this::whole)
                .addUnchecked(ConfigApi.SET, this::set)
                .addUnchecked(ConfigApi.DEFAULTS, (call, variables) -> done(standardConfig()))
                .addUnchecked(ConfigApi.TEMPORARY, this::temporary)
                .addUnchecked(ConfigApi.SCHEDULE, shown(ConfigView::schedule))
                .addUnchecked(ConfigApi.SET_SCHEDULE, this::setSchedule)
                .addUnchecked(ConfigApi.REPLICATION, section("replication"))
                .addUnchecked(ConfigApi.SET_REPLICATION, merging("replication", UPDATED))
                .addUnchecked(ConfigApi.PD_SERVER, section("pd-server"))
                .addUnchecked(ConfigApi.REPLICATION_MODE, section("replication-mode"))
                .addUnchecked(
                        ConfigApi.SET_REPLICATION_MODE,
                        merging("replication-mode", "The replication mode config is updated."))
                .addUnchecked(ConfigApi.LABEL_PROPERTIES, shown(ConfigView::labelProperties))
                .addUnchecked(ConfigApi.SET_LABEL_PROPERTY, this::setLabelProperty)
                .addUnchecked(
                        ConfigApi.CLUSTER_VERSION,
                        shown(document -> document.clusterVersion().toString()))
                .addUnchecked(ConfigApi.SET_CLUSTER_VERSION, this::setClusterVersion);
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    private HttpReply standardConfig() {
        Map<String, Object> whole = defaults.whole(ConfigDocument.EMPTY);
        whole.put("schedule", ConfigView.section(ConfigDocument.EMPTY, "schedule"));
        whole.put("label-property", null);
        return HttpResponses.tree(200, whole);
    }

    private CompletionStage<HttpReply> whole(HttpCall call, List<String> variables) {
        return config.read()
                .thenCombine(
                        items.controller(),
                        (document, controller) -> {
                            Map<String, Object> whole = node.whole(document);
                            whole.put("controller", controller);
                            return HttpResponses.tree(200, whole);
                        });
    }

    private CompletionStage<HttpReply> temporary(HttpCall call, List<String> variables) {
        return config.readTemporary()
                .thenApply(entries ->
                        entries.entrySet().stream()
                                .map(entry -> describe(entry.getKey(), entry.getValue()))
                                .toList())
                .thenApply(HttpResponses::ok);
    }

    private static ConfigApi.TemporaryValue describe(String name, TemporarySettings.Entry entry) {
        return new ConfigApi.TemporaryValue(name, String.valueOf(entry.value()), entry.until());
    }

    private HttpEndpoint shown(Function<ConfigDocument, Object> view) {
        return (call, variables) ->
                config.read().thenApply(document -> HttpResponses.tree(200, view.apply(document)));
    }

    private HttpEndpoint section(String name) {
        return shown(document -> ConfigView.section(document, name));
    }

    /**
     * Updates the settings named in the body, which may belong to any configuration section. As in
     * PD, every failure has status 400.
     */
    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        CompletableFuture<String> answer;
        try {
            Map<String, Object> values = JsonBody.object(call);
            Optional<HttpReply> denial =
                    values.keySet().stream().flatMap(name -> denial(call, name).stream()).findAny();
            if (denial.isPresent()) {
                return done(denial.get());
            }
            String seconds = Query.first(call, "ttlSecond");
            answer =
                    seconds.isEmpty()
                            ? items.set(values).thenApply(set -> UPDATED)
                            : setFor(values, GoNumbers.parseLong(seconds));
        } catch (BadRequestException | ApiException e) {
            return done(ClusterRoutes.failed(e, 400));
        }
        return answer.handle((text, failure) ->
                failure == null
                        ? HttpResponses.message(200, text)
                        : ClusterRoutes.failed(failure, 400));
    }

    private Optional<HttpReply> denial(HttpCall call, String name) {
        List<String> path = items.resolve(name);
        if (path.isEmpty()) {
            return Optional.empty();
        }
        // An update ignores the segments in between, and the case of the last one.
        String setting = path.get(0) + "." + path.getLast();
        return OWN_ROUTES.keySet().stream()
                .filter(own -> own.equals(path.get(0)) || own.equalsIgnoreCase(setting))
                .findAny()
                .flatMap(own ->
                        RoleFilter.checkAs(call.caller(), OWN_ROUTES.get(own), "setting " + own));
    }

    private CompletableFuture<String> setFor(Map<String, Object> values, long seconds) {
        return config.setTemporary(values, seconds)
                .thenApply(set ->
                        seconds == 0 ? "The ttl config is deleted." : "The ttl config is updated.");
    }

    private CompletionStage<HttpReply> setSchedule(HttpCall call, List<String> variables) {
        Map<String, Object> values;
        try {
            values = JsonBody.object(call);
        } catch (BadRequestException e) {
            return done(ClusterRoutes.failed(e, 400));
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
        return change.handle((set, failure) -> {
            Throwable cause = failure == null ? null : KvException.unwrapped(failure);
            if (cause instanceof InvalidSettingException bad) {
                return bad.ofDecoder()
                        ? new BadRequestException(
                                        new ApiException(ConfigErrors.VALUE, bad.getMessage()))
                                .reply()
                        : HttpResponses.codedError(
                                        500, "internal", bad.getMessage(), HttpResponses.NO_DATA)
                                .withError(ConfigErrors.VALUE_BROKEN);
            }
            return cause == null ? HttpResponses.message(200, text) : ClusterRoutes.failed(cause);
        });
    }

    private CompletionStage<HttpReply> setLabelProperty(HttpCall call, List<String> variables) {
        Map<String, String> input = JsonBody.stringMap(call);
        String action = input.getOrDefault("action", "");
        if (!action.equals("set") && !action.equals("delete")) {
            throw new ApiException(ConfigErrors.LABEL_ACTION, action);
        }
        String type = input.getOrDefault("type", "");
        String key = input.getOrDefault("label-key", "");
        String value = input.getOrDefault("label-value", "");
        return changed(config.setLabelProperty(type, key, value, action.equals("set")), UPDATED);
    }

    private CompletionStage<HttpReply> setClusterVersion(HttpCall call, List<String> variables) {
        String version = JsonBody.stringMap(call).get("cluster-version");
        if (version == null) {
            throw new BadRequestException(new ApiException(ConfigErrors.VERSION_MISSING));
        }
        return items.setClusterVersion(version)
                .handle((set, failure) -> {
                    Throwable cause = failure == null ? null : KvException.unwrapped(failure);
                    if (cause instanceof ApiException refused) {
                        return HttpResponses.codedError(
                                        500,
                                        "internal",
                                        refused.getMessage(),
                                        HttpResponses.NO_DATA)
                                .withError(refused.row());
                    }
                    return cause == null
                            ? HttpResponses.message(200, "The cluster version is updated.")
                            : ClusterRoutes.failed(cause);
                });
    }
}
