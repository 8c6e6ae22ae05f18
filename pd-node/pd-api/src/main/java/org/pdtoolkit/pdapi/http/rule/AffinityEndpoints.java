package org.pdtoolkit.pdapi.http.rule;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.GroupErrors;

/**
 * Endpoints for affinity groups, whose regions are kept on the same stores. TiDB creates a group
 * for a table with the affinity option.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class AffinityEndpoints implements HttpEndpoints {
    private static final Map<String, String> RANGES =
            Map.of("ranges", "[]handlers.AffinityKeyRange");
    private static final String LIST = "affinity_groups";

    private final PdCluster bootstrap;

    private final AffinityRequests requests;

    public AffinityEndpoints(PdCluster bootstrap, AffinityRequests requests) {
        this.bootstrap = bootstrap;

        this.requests = requests;
    }

    @Override
    public void addTo(Router router) {
        router.add(KeyspaceApi.AFFINITY_GROUPS, V2Api.requireBootstrapped(bootstrap, this::list))
                .add(
                        KeyspaceApi.CREATE_AFFINITY_GROUPS,
                        V2Api.requireBootstrapped(bootstrap, this::createOrDelete))
                .add(
                        KeyspaceApi.SET_AFFINITY_RANGES,
                        V2Api.requireBootstrapped(bootstrap, this::modifyRanges))
                .add(KeyspaceApi.AFFINITY_GROUP, V2Api.requireBootstrapped(bootstrap, this::get))
                .add(
                        KeyspaceApi.SET_AFFINITY_STORES,
                        V2Api.requireBootstrapped(bootstrap, this::place))
                .add(
                        KeyspaceApi.DELETE_AFFINITY_GROUP,
                        V2Api.requireBootstrapped(bootstrap, this::delete));
    }

    private static KeyspaceApi.AffinityGroup json(AffinityGroups.View view) {
        return new KeyspaceApi.AffinityGroup(
                view.group().id(),
                view.group().createdSeconds(),
                view.group().leader(),
                view.group().voters(),
                phase(view),
                view.ranges(),
                view.regions(),
                view.fitting());
    }

    private static String phase(AffinityGroups.View view) {
        if (view.ranges() == 0 || !view.followed()) {
            return "pending";
        }
        return view.fitting() > 0 && view.fitting() == view.regions() ? "stable" : "preparing";
    }

    private static HttpReply listReply(List<AffinityGroups.View> views) {
        Map<String, KeyspaceApi.AffinityGroup> groups = new TreeMap<>();
        views.forEach(view -> groups.put(view.group().id(), json(view)));
        return V2Api.ok(new KeyspaceApi.AffinityGroups(groups));
    }

    private CompletionStage<HttpReply> listByIds(Collection<String> ids) {
        return requests.find(ids).thenApply(AffinityEndpoints::listReply);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        if (!Query.has(call, "ids")) {
            return requests.all().thenApply(AffinityEndpoints::listReply);
        }
        List<String> ids =
                Query.values(call, "ids").stream()
                        .map(String::strip)
                        .filter(id -> !id.isEmpty())
                        .toList();
        ids.forEach(AffinityRequests::checkId);
        return listByIds(ids);
    }

    private CompletionStage<HttpReply> get(HttpCall call, List<String> variables) {
        String id = variables.get(0);
        AffinityRequests.checkId(id);
        return requests.find(List.of(id))
                .thenApply(found -> {
                    if (found.isEmpty()) {
                        throw new ApiException(GroupErrors.AFFINITY_UNKNOWN, id);
                    }
                    return V2Api.ok(json(found.get(0)));
                });
    }

    private CompletionStage<HttpReply> createOrDelete(HttpCall call, List<String> variables) {
        return Query.isOn(call, "delete") ? deleteMany(call) : create(call);
    }

    private CompletionStage<HttpReply> create(HttpCall call) {
        Map<?, ?> body =
                body(
                        call,
                        "CreateAffinityGroupsRequest",
                        Map.of(LIST, "map[string]handlers.CreateAffinityGroupInput"));
        Map<String, List<KeySpan>> groups = new LinkedHashMap<>();
        if (body.get(LIST) instanceof Map<?, ?> wanted) {
            wanted.forEach((id, group) ->
                    groups.put(
                            (String) id,
                            spans(typed(group, "CreateAffinityGroupInput", LIST + ".", RANGES))));
        }
        if (groups.isEmpty()) {
            throw new ApiException(GroupErrors.AFFINITY_CONTENT, "no affinity groups provided");
        }
        boolean skipExisting = flag(call, "skip_exist_check");
        return requests.create(groups, skipExisting)
                .thenCompose(done -> listByIds(groups.keySet()));
    }

    private static Map<?, ?> body(HttpCall call, String struct, Map<String, String> types) {
        return typed(V2Api.body(call, struct), struct, "", types);
    }

    /** Like {@link RuleBodies#typed}, but reports errors in the format of the v2 API. */
    private static Map<?, ?> typed(
            Object value, String struct, String inside, Map<String, String> types) {
        try {
            return RuleBodies.typed(value, "handlers." + struct, inside, types);
        } catch (BadRequestException e) {
            throw V2Api.invalidBody(e.getMessage());
        }
    }

    private static boolean flag(HttpCall call, String name) {
        return Query.has(call, name) && GoNumbers.parseBool(Query.first(call, name));
    }

    private static List<KeySpan> spans(Object group) {
        List<KeySpan> spans = new ArrayList<>();
        if (group instanceof Map<?, ?> fields && fields.get("ranges") instanceof List<?> ranges) {
            for (Object range : ranges) {
                Map<?, ?> keys = typed(range, "AffinityKeyRange", "ranges.", Map.of());
                spans.add(new KeySpan(key(keys, "start_key"), key(keys, "end_key")));
            }
        }
        return spans;
    }

    private static Bytes key(Map<?, ?> keys, String name) {
        String text = V2Api.text(keys, name, "AffinityKeyRange");
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw V2Api.invalidBody("illegal base64 data at input byte " + illegalOffset(text));
        }
    }

    /**
     * Returns the offset that Go's base64 decoder reports: the first illegal character, or the
     * start of the incomplete last group.
     */
    private static int illegalOffset(String text) {
        for (int i = 0; i < text.length(); i++) {
            char sign = text.charAt(i);
            boolean fits =
                    sign < 128 && (Character.isLetterOrDigit(sign) || "+/".indexOf(sign) >= 0);
            if (!fits) {
                return i;
            }
        }
        return text.length() / 4 * 4;
    }

    private CompletionStage<HttpReply> deleteMany(HttpCall call) {
        Map<?, ?> body =
                body(
                        call,
                        "BatchDeleteAffinityGroupsRequest",
                        Map.of("ids", "[]string", "force", "bool"));
        List<String> ids = new ArrayList<>();
        if (body.get("ids") instanceof List<?> wanted) {
            wanted.forEach(id -> ids.add(String.valueOf(id)));
        }
        if (ids.isEmpty()) {
            throw new ApiException(GroupErrors.AFFINITY_EMPTY, "no group ids provided");
        }
        boolean force = Boolean.TRUE.equals(body.get("force"));
        return requests.delete(ids, force).thenApply(done -> V2Api.ok(Map.of("deleted", ids)));
    }

    private CompletionStage<HttpReply> modifyRanges(HttpCall call, List<String> variables) {
        String changes = "[]handlers.GroupRangesModification";
        Map<?, ?> body =
                body(
                        call,
                        "BatchModifyAffinityGroupsRequest",
                        Map.of("add", changes, "remove", changes));
        Map<String, List<KeySpan>> add = modifications(body.get("add"));
        Map<String, List<KeySpan>> remove = modifications(body.get("remove"));
        if (add.isEmpty() && remove.isEmpty()) {
            throw new ApiException(
                    GroupErrors.AFFINITY_EMPTY, "no add or remove operations provided");
        }
        for (String id : remove.keySet()) {
            if (add.containsKey(id)) {
                throw new ApiException(GroupErrors.AFFINITY_BOTH, id);
            }
        }
        List<String> all = new ArrayList<>(add.keySet());
        all.addAll(remove.keySet());
        return requests.modifyRanges(add, remove).thenCompose(done -> listByIds(all));
    }

    private static Map<String, List<KeySpan>> modifications(Object list) {
        Map<String, List<KeySpan>> byGroup = new LinkedHashMap<>();
        if (list instanceof List<?> items) {
            for (Object item : items) {
                Map<?, ?> fields = typed(item, "GroupRangesModification", "", RANGES);
                String id = V2Api.text(fields, "id", "GroupRangesModification");
                byGroup.computeIfAbsent(id, one -> new ArrayList<>()).addAll(spans(fields));
            }
        }
        return byGroup;
    }

    private CompletionStage<HttpReply> place(HttpCall call, List<String> variables) {
        Map<?, ?> body =
                body(
                        call,
                        "UpdateAffinityGroupPeersRequest",
                        Map.of("leader_store_id", "uint64", "voter_store_ids", "[]uint64"));
        List<Long> voters = new ArrayList<>();
        if (body.get("voter_store_ids") instanceof List<?> stores) {
            stores.forEach(store -> voters.add(store(store)));
        }
        long leader = store(body.get("leader_store_id"));
        return requests.place(variables.get(0), leader, voters)
                .thenApply(view -> V2Api.ok(json(view)));
    }

    private static long store(Object value) {
        if (value instanceof String) {
            throw V2Api.invalidBody(
                    "json: cannot unmarshal string into Go struct field"
                            + " UpdateAffinityGroupPeersRequest.voter_store_ids of type uint64");
        }
        return value instanceof Number id ? id.longValue() : 0;
    }

    private CompletionStage<HttpReply> delete(HttpCall call, List<String> variables) {
        List<String> ids = List.of(variables.get(0));
        boolean force = flag(call, "force");
        return requests.delete(ids, force)
                .thenApply(done -> V2Api.message(200, "Affinity group deleted successfully."));
    }
}
