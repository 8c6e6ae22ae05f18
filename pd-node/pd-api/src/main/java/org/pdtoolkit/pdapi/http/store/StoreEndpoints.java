package org.pdtoolkit.pdapi.http.store;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.cluster.record.LabelFormat;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.cluster.store.StoreStatus;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.RequestPattern;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.store.StoreKind;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * HTTP endpoints that list stores and change their state, labels and weights. See also {@link
 * LimitEndpoints}.
 */
public final class StoreEndpoints implements HttpEndpoints {
    private static final Set<String> STATE_NAMES =
            Set.of("up", "offline", "tombstone", "down", "disconnected");
    private static final String ENGINE = StoreKind.ENGINE_LABEL;

    private final PdCluster pdCluster;
    private final StoreQueries stores;
    private final StoreChanges changes;

    public StoreEndpoints(PdCluster pdCluster, StoreQueries stores, StoreChanges changes) {
        this.pdCluster = pdCluster;
        this.stores = stores;
        this.changes = changes;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster)
                .add(StoreApi.STORE, this::one)
                .add(StoreApi.DELETE, this::remove)
                .add(StoreApi.SET_STATE, this::setState)
                .add(StoreApi.SET_LABELS, this::label)
                .add(StoreApi.DELETE_LABEL, this::deleteLabel)
                .add(StoreApi.SET_WEIGHT, this::setWeights)
                .add(StoreApi.STORES, this::all)
                .add(StoreApi.IN_STATE, this::byStateName)
                .add(StoreApi.REMOVE_TOMBSTONES, this::removeTombstones)
                .add(StoreApi.LABELS, this::labels)
                .add(StoreApi.WITH_LABEL, this::byLabel);
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        return stores.status(id).thenApply(store -> HttpResponses.ok(StoreJson.of(store)));
    }

    private CompletionStage<HttpReply> listed(Predicate<StoreStatus> wanted) {
        return stores.all()
                .thenApply(all ->
                        HttpResponses.ok(
                                StoreJson.list(
                                        all.stream().filter(wanted).toList(), null, List.of())));
    }

    private CompletionStage<HttpReply> all(HttpCall call, List<String> variables) {
        Set<Long> states = new TreeSet<>();
        for (String text : Query.values(call, "state")) {
            long state = number(text);
            if (state < 0 || state > 2) {
                throw new ApiException(RequestErrors.STORE_STATE_NUMBER, state);
            }
            states.add(state);
        }
        Set<Long> shown = states.isEmpty() ? Set.of(0L, 1L) : states;
        Predicate<StoreStatus> wanted =
                store -> shown.contains((long) store.meta().getStateValue());
        // The parameter lets a client distinguish "none" from a server that does not track them.
        boolean always = Query.has(call, "unregistered");
        CompletableFuture<List<StoreStatus>> all = stores.all();
        return stores.unregistered()
                .thenCombine(
                        stores.refused(),
                        (unregistered, refused) ->
                                all.thenApply(known ->
                                        HttpResponses.ok(
                                                StoreJson.list(
                                                        known.stream().filter(wanted).toList(),
                                                        always || !unregistered.isEmpty()
                                                                ? unregistered
                                                                : null,
                                                        refused))))
                .thenCompose(reply -> reply);
    }

    /**
     * Parses a numeric store state. As in PD, a value that is not a number gets status 500 rather
     * than 400.
     */
    private static long number(String text) {
        try {
            return GoNumbers.parseLong(text);
        } catch (ApiException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private CompletionStage<HttpReply> byStateName(HttpCall call, List<String> variables) {
        Set<String> states = new TreeSet<>();
        for (String text : Query.values(call, "state")) {
            String state = text.toLowerCase(Locale.ROOT);
            if (!state.isEmpty() && !STATE_NAMES.contains(state)) {
                throw new ApiException(RequestErrors.STORE_STATE_UNKNOWN, text);
            }
            states.add(state);
        }
        states.remove("");
        return listed(store ->
                states.isEmpty() || states.contains(store.stateName().toLowerCase(Locale.ROOT)));
    }

    private CompletionStage<HttpReply> byLabel(HttpCall call, List<String> variables) {
        Predicate<String> key = pattern(Query.first(call, "name"));
        Predicate<String> value = pattern(Query.first(call, "value"));
        return listed(store ->
                store.meta().getLabelsList().stream()
                        .anyMatch(
                                label -> key.test(label.getKey()) && value.test(label.getValue())));
    }

    /** Compiles a case-insensitive pattern that matches any substring. */
    static Predicate<String> pattern(String regex) {
        return RequestPattern.compile("(?i)" + regex);
    }

    private CompletionStage<HttpReply> labels(HttpCall call, List<String> variables) {
        return stores.labels()
                .thenApply(labels ->
                        HttpResponses.tree(
                                200, labels.isEmpty() ? null : StoreJson.labels(labels)));
    }

    private static CompletionStage<HttpReply> changed(CompletionStage<Void> change, String answer) {
        return change.thenApply(done -> HttpResponses.message(200, answer));
    }

    private CompletionStage<HttpReply> remove(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        boolean force = Query.isOn(call, "force");
        return changed(changes.remove(id, force), "The store is set as Offline.");
    }

    private CompletionStage<HttpReply> setState(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        String wanted = Query.first(call, "state");
        String answer = "The store's state is updated.";
        return switch (wanted.toLowerCase(Locale.ROOT)) {
            case "up" -> changed(changes.cancelRemoval(id), answer);
            case "offline" -> changed(changes.remove(id, false), answer);
            default -> throw new ApiException(RequestErrors.STORE_STATE, wanted);
        };
    }

    private CompletionStage<HttpReply> label(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        Map<String, String> labels = JsonBody.stringMap(call);
        if (labels.containsKey(ENGINE)) {
            throw new BadRequestException(new ApiException(RequestErrors.LABEL_RESERVED, ENGINE));
        }
        labels.forEach(StoreEndpoints::check);
        boolean only = Query.isOn(call, "force");
        return changed(changes.setLabels(id, labels, only), "The store's label is updated.");
    }

    static void check(String key, String value) {
        try {
            LabelFormat.checkKey(key);
            LabelFormat.checkValue(value);
        } catch (ApiException e) {
            throw new BadRequestException(e);
        }
    }

    private CompletionStage<HttpReply> deleteLabel(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        Object body = JsonBody.value(call);
        if (body != null && !(body instanceof String)) {
            throw JsonBody.typeMismatch(body, "Go value of type string");
        }
        String key = body == null ? "" : (String) body;
        check(key, "");
        if (key.equals(ENGINE)) {
            throw new BadRequestException(new ApiException(RequestErrors.LABEL_FIXED, ENGINE));
        }
        return changed(
                changes.deleteLabel(id, key),
                "The label " + key + " is deleted for store " + Long.toUnsignedString(id) + ".");
    }

    private CompletionStage<HttpReply> setWeights(HttpCall call, List<String> variables) {
        long id = GoNumbers.parsePathId(variables.get(0));
        Map<String, Object> body = JsonBody.object(call);
        Map<String, Double> weights = new TreeMap<>();
        for (String name : List.of("leader", "region")) {
            if (!body.containsKey(name)) {
                throw new ApiException(RequestErrors.WEIGHT_UNSET, name);
            }
        }
        for (String name : List.of("leader", "region")) {
            if (!(body.get(name) instanceof Number weight) || weight.doubleValue() < 0) {
                throw new ApiException(RequestErrors.WEIGHT_BAD, name);
            }
            ValueRange.STORE_WEIGHT.check(name, weight);
            weights.put(name, weight.doubleValue());
        }
        return changed(
                changes.setWeights(id, weights.get("leader"), weights.get("region")),
                "The store's weight is updated.");
    }

    private CompletionStage<HttpReply> removeTombstones(HttpCall call, List<String> variables) {
        return changed(changes.removeTombstones(), "Remove tombstone successfully.");
    }
}
