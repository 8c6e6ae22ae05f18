package org.pdtoolkit.pdapi.http.resource;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.InvalidSettingException;
import org.pdtoolkit.cluster.resource.GroupId;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.resource.ServiceLimit;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.ProtoJson;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.schedule.rule.GoTime;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;
import org.pdtoolkit.wire.resource_manager.TokenBucket;
import org.pdtoolkit.wire.resource_manager.TokenLimitSettings;

/**
 * Endpoints for resource groups, service limits and the controller configuration. Errors are plain
 * text.
 *
 * <p>Source: PD's {@code pkg/mcs/resourcemanager/metadataapi/config_service.go}.
 */
public final class ResourceEndpoints implements HttpEndpoints {
    /**
     * The path prefix of the resource manager's endpoints. The leader serves all paths under it.
     */
    private static final String CONFIG = Router.RESOURCE_ROOT + "api/v1/config";

    private static final String RATE = "service_limit";
    private static final String DONE = "Success!";

    private final ResourceGroups groups;
    private final ControllerSettings controller;
    private final KeyspaceDirectory keyspaces;

    public ResourceEndpoints(
            ResourceGroups groups, ControllerSettings controller, KeyspaceDirectory keyspaces) {
        this.groups = groups;
        this.controller = controller;
        this.keyspaces = keyspaces;
    }

    @Override
    public void addTo(Router router) {
        // Respond to a GET of the bare prefix with 500. PD returns the configuration of the
        // resource manager microservice there, but pd-node has no such microservice.
        router.add("GET", CONFIG, (call, variables) -> V2Api.done(HttpReply.empty(500)))
                .add(ResourceApi.CONTROLLER, endpoint((call, variables) -> controller()))
                .add(ResourceApi.SET_CONTROLLER, endpoint(this::setController))
                .add(ResourceApi.GROUPS, endpoint(this::list))
                .add(ResourceApi.GROUP, endpoint(this::one))
                .add(ResourceApi.CREATE_GROUP, endpoint(this::create))
                .add(ResourceApi.UPDATE_GROUP, endpoint(this::change))
                .add(ResourceApi.DELETE_GROUP, endpoint(this::delete))
                .add(ResourceApi.LIMIT, endpoint(this::serviceLimit))
                .add(ResourceApi.SET_LIMIT, endpoint(this::setServiceLimit))
                .add(ResourceApi.KEYSPACE_LIMIT, endpoint(this::serviceLimit))
                .add(ResourceApi.SET_KEYSPACE_LIMIT, endpoint(this::setServiceLimit));
    }

    private static HttpReply text(int status, String text) {
        return HttpReply.of(status, HttpResponses.TEXT, text);
    }

    private static HttpEndpoint endpoint(HttpEndpoint page) {
        return (call, variables) -> {
            CompletionStage<HttpReply> answer;
            try {
                answer = page.handle(call, variables);
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            return answer.exceptionally(ResourceEndpoints::failed);
        };
    }

    private static HttpReply failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        if (cause instanceof ApiException refused) {
            return text(refused.row().httpStatus(), refused.getMessage()).withError(refused.row());
        }
        boolean bad =
                cause instanceof BadRequestException || cause instanceof InvalidSettingException;
        return ClusterRoutes.failed(cause, message -> text(bad ? 400 : 500, message));
    }

    private CompletionStage<HttpReply> controller() {
        return controller
                .read()
                .thenApply(settings ->
                        HttpReply.of(
                                200,
                                HttpResponses.JSON_V2,
                                GoJson.indentedWide(json -> GoJson.value(json, settings))));
    }

    /**
     * Parses the JSON body. As in PD, the resource manager endpoints report an empty body with the
     * error "EOF".
     */
    private static Map<String, Object> body(HttpCall call) {
        if (call.body().length == 0) {
            throw new BadRequestException("EOF", 0);
        }
        return JsonBody.object(call);
    }

    private CompletionStage<HttpReply> setController(HttpCall call, List<String> variables) {
        return controller.set(body(call)).thenApply(done -> text(200, DONE));
    }

    private CompletionStage<HttpReply> serviceLimit(HttpCall call, List<String> variables) {
        String name = variables.isEmpty() ? "" : variables.get(0);
        long id = keyspace(name);
        ServiceLimit.State limit =
                groups.serviceLimitOf(id)
                        .orElseThrow(
                                () -> new ApiException(DataErrors.KEYSPACE_UNLIMITED, name, id));
        return V2Api.done(
                HttpReply.of(
                        200,
                        HttpResponses.JSON_V2,
                        GoJson.indentedWide(json -> write(json, limit))));
    }

    private static void write(JsonGenerator json, ServiceLimit.State limit) throws IOException {
        json.writeStartObject();
        json.writeFieldName(RATE);
        GoJson.value(json, limit.rate());
        json.writeFieldName("available_tokens");
        GoJson.value(json, limit.available());
        json.writeStringField("last_update", GoTime.json(limit.filledMillis()));
        json.writeEndObject();
    }

    private CompletionStage<HttpReply> setServiceLimit(HttpCall call, List<String> variables) {
        long id = keyspace(variables.isEmpty() ? "" : variables.get(0));
        Object rate = body(call).getOrDefault(RATE, 0L);
        if (!(rate instanceof Number number)) {
            throw JsonBody.typeMismatch(
                    rate,
                    "Go struct field KeyspaceServiceLimitRequest." + RATE + " of type float64");
        }
        if (number.doubleValue() < 0) {
            throw new BadRequestException(RATE + " must be non-negative", 0);
        }
        return groups.setServiceLimit(id, number.doubleValue()).thenApply(done -> text(200, DONE));
    }

    /**
     * Returns the id for the {@code keyspace_name} parameter, or {@link GroupId#NO_KEYSPACE} if
     * absent.
     */
    private long keyspace(HttpCall call) {
        return keyspace(Query.first(call, "keyspace_name"));
    }

    private long keyspace(String name) {
        if (name.isEmpty()) {
            return GroupId.NO_KEYSPACE;
        }
        return keyspaces
                .named(name)
                .map(found -> Integer.toUnsignedLong(found.getId()))
                .orElseThrow(() -> new ApiException(DataErrors.RESOURCE_KEYSPACE_UNKNOWN, name));
    }

    private static boolean withStatistics(HttpCall call) {
        return Query.first(call, "with_stats").equalsIgnoreCase("true");
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        List<ResourceGroup> found = groups.list(keyspace(call), withStatistics(call));
        return V2Api.done(
                V2Api.json(json -> {
                    json.writeStartArray();
                    for (ResourceGroup group : found) {
                        write(json, group);
                    }
                    json.writeEndArray();
                }));
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        GroupId id = new GroupId(keyspace(call), variables.get(0));
        ResourceGroup group = groups.get(id, withStatistics(call));
        return V2Api.done(V2Api.json(json -> write(json, group)));
    }

    /** Parses the body, which uses the protobuf field names and enum numbers. */
    private static ResourceGroup group(HttpCall call) {
        ResourceGroup.Builder group = ResourceGroup.newBuilder();
        ProtoJson.read(call, group);
        return group.build();
    }

    private static GroupId id(ResourceGroup group) {
        return new GroupId(
                GroupId.keyspaceOf(group.hasKeyspaceId(), group.getKeyspaceId()), group.getName());
    }

    private CompletionStage<HttpReply> create(HttpCall call, List<String> variables) {
        ResourceGroup group = group(call);
        return groups.add(id(group), group).thenApply(done -> text(200, DONE));
    }

    private CompletionStage<HttpReply> change(HttpCall call, List<String> variables) {
        ResourceGroup group = group(call);
        return groups.modify(id(group), group).thenApply(done -> text(200, DONE));
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        return groups.deleteIfPresent(new GroupId(keyspace(call), variables.get(0)))
                .thenApply(done -> text(200, DONE));
    }

    private static void write(JsonGenerator json, ResourceGroup group) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", group.getName());
        json.writeNumberField("mode", group.getModeValue());
        if (group.hasRUSettings()) {
            json.writeObjectFieldStart("r_u_settings");
            json.writeFieldName("r_u");
            write(json, group.getRUSettings().getRU());
            json.writeEndObject();
        }
        json.writeNumberField("priority", Integer.toUnsignedLong(group.getPriority()));
        if (group.hasRunawaySettings()) {
            json.writeFieldName("runaway_settings");
            ProtoJson.write(json, group.getRunawaySettings());
        }
        if (group.hasBackgroundSettings()) {
            json.writeFieldName("background_settings");
            ProtoJson.write(json, group.getBackgroundSettings());
        }
        if (group.hasRUStats()) {
            json.writeFieldName("ru_consumption");
            ProtoJson.write(json, group.getRUStats());
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, TokenBucket bucket) throws IOException {
        TokenLimitSettings settings = bucket.getSettings();
        json.writeStartObject();
        json.writeObjectFieldStart("settings");
        if (settings.getFillRate() != 0) {
            GoJson.unsignedField(json, "fill_rate", settings.getFillRate());
        }
        if (settings.getBurstLimit() != 0) {
            json.writeNumberField("burst_limit", settings.getBurstLimit());
        }
        if (settings.getMaxTokens() != 0) {
            json.writeFieldName("max_tokens");
            GoJson.value(json, settings.getMaxTokens());
        }
        json.writeEndObject();
        json.writeObjectFieldStart("state");
        if (bucket.getTokens() != 0) {
            json.writeFieldName("tokens");
            GoJson.value(json, bucket.getTokens());
        }
        json.writeBooleanField("initialized", bucket.getTokens() != 0);
        json.writeEndObject();
        json.writeEndObject();
    }
}
