package org.pdtoolkit.server.pd.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.keyspace.MetaServiceGroups;
import org.pdtoolkit.server.port.HttpCall;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Router;
import org.pdtoolkit.server.rest.SecondApi;
import org.pdtoolkit.wire.GroupErrors;

/**
 * The outside services that keep metadata for keyspaces. Every answer lists all groups.
 *
 * <p>Thread: any; never blocks.
 */
public final class MetaGroupPages implements Pages {
    private static final String GROUPS = Router.V2_ROOT + "/meta-service-groups";
    private static final String STATUS = "MetaServiceGroupStatusPatch";

    private final PdCluster founded;
    private final PdScheduling cluster;

    public MetaGroupPages(PdCluster founded, PdScheduling cluster) {
        this.founded = founded;
        this.cluster = cluster;
    }

    @Override
    public void addTo(Router router) {
        router.add("GET", GROUPS, SecondApi.page(founded, (call, v) -> SecondApi.done(list())))
                .add("PATCH", GROUPS, SecondApi.page(founded, this::change))
                .add("PATCH", GROUPS + "/{id}/status", SecondApi.page(founded, this::status));
    }

    private HttpReply list() {
        List<MetaServiceGroups.Group> groups = MetaServiceGroups.of(cluster.records()).all();
        return SecondApi.json(
                json -> {
                    json.writeStartArray();
                    for (MetaServiceGroups.Group group : groups) {
                        json.writeStartObject();
                        json.writeStringField("id", group.id());
                        json.writeStringField("addresses", group.addresses());
                        json.writeObjectFieldStart("status");
                        json.writeNumberField("assignment_count", group.keyspaces());
                        json.writeBooleanField("enabled", group.enabled());
                        json.writeEndObject();
                        json.writeNumberField("assigned_keyspaces", group.keyspaces());
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                });
    }

    private CompletionStage<HttpReply> changed(
            Function<MetaServiceGroups, Change.Writes> decision) {
        return cluster.change(
                        state ->
                                decision.apply(MetaServiceGroups.of(cluster.records()))
                                        .answer(null))
                .thenApply(done -> list());
    }

    private CompletionStage<HttpReply> change(HttpCall call, List<String> variables) {
        Map<String, Optional<String>> changes = new TreeMap<>();
        SecondApi.texts(Map.of("", SecondApi.body(call, "map[string]*string")), "", "")
                .forEach((id, addresses) -> add(changes, id.strip(), addresses.map(String::strip)));
        return changed(groups -> groups.change(changes));
    }

    private static void add(
            Map<String, Optional<String>> changes, String id, Optional<String> addresses) {
        if (id.isEmpty()) {
            throw invalid("group ID cannot be empty or whitespace-only");
        }
        if (changes.containsKey(id)) {
            throw invalid("duplicate meta-service group ID after trimming");
        }
        // A group with such an id can still be removed.
        if (addresses.isPresent() && id.indexOf('/') >= 0) {
            throw invalid("group ID cannot contain '/'");
        }
        if (addresses.filter(String::isEmpty).isPresent()) {
            throw invalid("group addresses cannot be empty or whitespace-only");
        }
        changes.put(id, addresses);
    }

    private static Refusal invalid(String text) {
        return new Refusal(GroupErrors.META_INVALID, text);
    }

    private CompletionStage<HttpReply> status(HttpCall call, List<String> variables) {
        Map<?, ?> body = SecondApi.body(call, STATUS);
        Integer keyspaces = SecondApi.value(body, "assignment_count", Integer.class, STATUS);
        Boolean enabled = SecondApi.value(body, "enabled", Boolean.class, STATUS);
        return changed(groups -> groups.status(variables.get(0), keyspaces, enabled));
    }
}
