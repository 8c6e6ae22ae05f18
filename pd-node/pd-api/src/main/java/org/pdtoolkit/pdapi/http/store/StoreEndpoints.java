package org.pdtoolkit.pdapi.http.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.record.LabelFormat;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadBody;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.RequestPattern;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/**
 * Stores, one and all: their state, labels and weights. For their limits see {@link
 * LimitEndpoints}.
 */
public final class StoreEndpoints implements HttpEndpoints {
    private static final Set<String> STATE_NAMES =
            Set.of("up", "offline", "tombstone", "down", "disconnected");
    private static final String ENGINE = "engine";

    private final PdCluster founded;
    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final StoreChanges changes;
    private final LongSupplier unixNanos;

    /**
     * @param founded tells whether there is a cluster
     */
    public StoreEndpoints(
            PdCluster founded,
            PdScheduling cluster,
            StoreDirectory stores,
            StoreChanges changes,
            LongSupplier unixNanos) {
        this.founded = founded;
        this.cluster = cluster;
        this.stores = stores;
        this.changes = changes;
        this.unixNanos = unixNanos;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .add("GET", "/store/{id}", this::one)
                .add("DELETE", "/store/{id}", this::remove)
                .add("POST", "/store/{id}/state", this::setState)
                .add("POST", "/store/{id}/label", this::label)
                .add("DELETE", "/store/{id}/label", this::unlabel)
                .add("POST", "/store/{id}/weight", this::weigh)
                .add("GET", "/stores", this::all)
                .add("GET", "/stores/check", this::byStateName)
                .add("DELETE", "/stores/remove-tombstone", this::forgetRemoved)
                .add("GET", "/labels", this::labels)
                .add("GET", "/labels/stores", this::byLabel);
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        return cluster.ask(
                        state -> {
                            Store store = stores.get(id);
                            if (store == null) {
                                throw new Refusal(
                                        RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
                            }
                            return json(state).of(store);
                        })
                .thenApply(store -> Replies.tree(200, store));
    }

    private StoreJson json(Scheduling state) {
        return new StoreJson(state.cluster(), stores, unixNanos.getAsLong());
    }

    private CompletionStage<HttpReply> listed(BiPredicate<StoreJson, Store> wanted) {
        return cluster.ask(
                        state -> {
                            StoreJson json = json(state);
                            List<Map<String, Object>> found = new ArrayList<>();
                            for (Store store : stores.all()) {
                                if (wanted.test(json, store)) {
                                    found.add(json.of(store));
                                }
                            }
                            return StoreJson.list(found);
                        })
                .thenApply(list -> Replies.tree(200, list));
    }

    private CompletionStage<HttpReply> all(HttpCall call, List<String> variables) {
        Set<Long> states = new TreeSet<>();
        for (String text : Query.values(call, "state")) {
            long state = number(text);
            if (state < 0 || state > 2) {
                throw new Refusal(RequestErrors.STORE_STATE_NUMBER, state);
            }
            states.add(state);
        }
        Set<Long> shown = states.isEmpty() ? Set.of(0L, 1L) : states;
        return listed((json, store) -> shown.contains((long) store.getStateValue()));
    }

    /** This page alone answers 500 to what is no number. */
    private static long number(String text) {
        try {
            return GoNumbers.whole(text);
        } catch (Refusal e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private CompletionStage<HttpReply> byStateName(HttpCall call, List<String> variables) {
        Set<String> states = new TreeSet<>();
        for (String text : Query.values(call, "state")) {
            String state = text.toLowerCase(Locale.ROOT);
            if (!state.isEmpty() && !STATE_NAMES.contains(state)) {
                throw new Refusal(RequestErrors.STORE_STATE_UNKNOWN, text);
            }
            states.add(state);
        }
        states.remove("");
        return listed(
                (json, store) ->
                        states.isEmpty()
                                || states.contains(json.state(store).toLowerCase(Locale.ROOT)));
    }

    private CompletionStage<HttpReply> byLabel(HttpCall call, List<String> variables) {
        Predicate<String> key = pattern(Query.first(call, "name"));
        Predicate<String> value = pattern(Query.first(call, "value"));
        return listed(
                (json, store) ->
                        store.getLabelsList().stream()
                                .anyMatch(
                                        label ->
                                                key.test(label.getKey())
                                                        && value.test(label.getValue())));
    }

    /** A part that matches is enough, whatever its case. */
    static Predicate<String> pattern(String regex) {
        return RequestPattern.compile("(?i)" + regex);
    }

    private CompletionStage<HttpReply> labels(HttpCall call, List<String> variables) {
        return cluster.ask(
                        state -> {
                            Map<String, StoreLabel> distinct = new LinkedHashMap<>();
                            for (Store store : stores.all()) {
                                for (StoreLabel label : store.getLabelsList()) {
                                    distinct.putIfAbsent(
                                            (label.getKey() + "=" + label.getValue())
                                                    .toLowerCase(Locale.ROOT),
                                            label);
                                }
                            }
                            return StoreJson.labels(List.copyOf(distinct.values()));
                        })
                .thenApply(labels -> Replies.tree(200, labels.isEmpty() ? null : labels));
    }

    private CompletionStage<HttpReply> changed(
            Function<Scheduling, Change<Void>> change, String answer) {
        return cluster.change(change).thenApply(done -> Replies.message(200, answer));
    }

    private CompletionStage<HttpReply> remove(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        boolean force = Query.has(call, "force");
        return changed(state -> changes.remove(state, id, force), "The store is set as Offline.");
    }

    private CompletionStage<HttpReply> setState(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        String wanted = Query.first(call, "state");
        String answer = "The store's state is updated.";
        return switch (wanted.toLowerCase(Locale.ROOT)) {
            case "up" -> changed(state -> changes.keep(id), answer);
            case "offline" -> changed(state -> changes.remove(state, id, false), answer);
            default -> throw new Refusal(RequestErrors.STORE_STATE, wanted);
        };
    }

    private CompletionStage<HttpReply> label(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        Map<String, String> labels = JsonBody.texts(call);
        if (labels.containsKey(ENGINE)) {
            throw new BadBody(RequestErrors.LABEL_RESERVED.text(ENGINE), 0);
        }
        labels.forEach(StoreEndpoints::check);
        boolean only = Query.has(call, "force");
        return changed(
                state -> changes.label(state, id, labels, only), "The store's label is updated.");
    }

    static void check(String key, String value) {
        try {
            LabelFormat.checkKey(key);
            LabelFormat.checkValue(value);
        } catch (Refusal e) {
            throw new BadBody(e.getMessage(), 0);
        }
    }

    private CompletionStage<HttpReply> unlabel(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        Object body = JsonBody.value(call);
        if (body != null && !(body instanceof String)) {
            throw JsonBody.unfit(body, "Go value of type string");
        }
        String key = body == null ? "" : (String) body;
        check(key, "");
        if (key.equals(ENGINE)) {
            throw new BadBody(RequestErrors.LABEL_FIXED.text(ENGINE), 0);
        }
        return changed(
                state -> changes.unlabel(state, id, key),
                "The label " + key + " is deleted for store " + Long.toUnsignedString(id) + ".");
    }

    private CompletionStage<HttpReply> weigh(HttpCall call, List<String> variables) {
        long id = GoNumbers.codedId(variables.get(0));
        Map<String, Object> body = JsonBody.object(call);
        Map<String, Double> weights = new TreeMap<>();
        for (String name : List.of("leader", "region")) {
            if (!body.containsKey(name)) {
                throw new Refusal(RequestErrors.WEIGHT_UNSET, name);
            }
        }
        for (String name : List.of("leader", "region")) {
            if (!(body.get(name) instanceof Number weight) || weight.doubleValue() < 0) {
                throw new Refusal(RequestErrors.WEIGHT_BAD, name);
            }
            ValueRange.STORE_WEIGHT.check(name, weight);
            weights.put(name, weight.doubleValue());
        }
        return changed(
                state -> changes.weigh(id, weights.get("leader"), weights.get("region")),
                "The store's weight is updated.");
    }

    private CompletionStage<HttpReply> forgetRemoved(HttpCall call, List<String> variables) {
        return changed(changes::forgetRemoved, "Remove tombstone successfully.");
    }
}
