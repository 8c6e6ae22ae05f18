package org.pdtoolkit.ctl.bundle;

import static org.pdtoolkit.ctl.client.PdClient.API;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.model.StoreStatus;

/** Computes the responses that are a part of a recorded list, such as one store. */
final class ListReplies {
    private static final String KEYSPACES = "/pd/api/v2/keyspaces";

    private final Recordings recordings;

    ListReplies(Recordings recordings) {
        this.recordings = recordings;
    }

    /** Returns the recorded list that determines the response, or {@code null}. */
    Recording source(Query query) {
        String route = query.route();
        if (route.matches("stores|stores/check|labels/stores|store/\\d+")) {
            return recordings.find(StoreStatus.ALL.path());
        }
        if (route.equals("audit")) {
            // A member without a quorum may lag behind the others.
            return recordings.ofRoute(route).stream()
                    .max(
                            Comparator.comparing(Recording::ok)
                                    .thenComparing(this::newestRecord)
                                    .thenComparing(ListReplies::limit))
                    .orElse(null);
        }
        if (route.equals("members/elections")) {
            return recordings.ofRoute(route).stream()
                    .max(Comparator.comparing(Recording::ok))
                    .orElse(null);
        }
        if (route.matches("config/placement-rule/[^/]+")) {
            return recordings.find(API + "config/placement-rule");
        }
        if (route.matches("config/rules/group/[^/]+|config/rule/[^/]+/[^/]+")) {
            return recordings.find(API + "config/rules");
        }
        if (route.matches("config/rule_group/[^/]+")) {
            return recordings.find(API + "config/rule_groups");
        }
        return route.matches(KEYSPACES + "/(id/)?[^/]+") ? recordings.find(KEYSPACES) : null;
    }

    private long newestRecord(Recording audit) {
        List<?> records = audit.ok() ? Json.items(recordings.json(audit)) : List.of();
        return records.isEmpty() ? 0 : JsonNumbers.unsigned(records.get(0), "number");
    }

    private static long limit(Recording audit) {
        return Query.of(audit.key().path()).number("limit", 0);
    }

    /**
     * Returns the response, or {@code null} if the list is too short to determine it.
     *
     * @param source a successful result of {@link #source}
     */
    Reply reply(Query query, Recording source) {
        Object list = recordings.json(source);
        String route = query.route();
        String last = Query.text(query.lastSegment());
        return switch (route.substring(0, route.length() - query.lastSegment().length())) {
            case "members/" -> Reply.json(list);
            case "store/" ->
                    one(
                            Json.list(list, "stores"),
                            s ->
                                    new StoreStatus(Json.convert(StoreApi.Store.class, s))
                                            .idText()
                                            .equals(last),
                            "store " + last);
            case "config/placement-rule/" ->
                    one(Json.items(list), has("group_id", last), "rule group " + last);
            case "config/rule_group/" ->
                    one(Json.items(list), has("id", last), "rule group " + last);
            case "config/rules/group/" ->
                    Reply.json(Json.items(list).stream().filter(has("group_id", last)).toList());
            case KEYSPACES + "/" -> keyspace(list, "name", last);
            case KEYSPACES + "/id/" -> keyspace(list, "id", last);
            default -> {
                if (route.startsWith("config/rule/")) {
                    String group = Query.text(route.split("/", -1)[2]);
                    yield one(
                            Json.items(list),
                            has("group_id", group).and(has("id", last)),
                            "rule " + last);
                }
                yield route.equals("audit")
                        ? audit(query, Json.items(list), limit(source))
                        : stores(query, list);
            }
        };
    }

    private static Predicate<Object> has(String field, String value) {
        return item -> Json.text(item, field).equals(value);
    }

    private static Reply one(List<?> items, Predicate<Object> wanted, String object) {
        return items.stream()
                .filter(wanted)
                .findFirst()
                .map(Reply::json)
                .orElseGet(() -> Reply.notFound(object));
    }

    private static Reply keyspace(Object list, String field, String value) {
        Reply reply = one(Json.list(list, "keyspaces"), has(field, value), "keyspace " + value);
        return reply.status() == 200 || Json.text(list, "next_page_token").isEmpty() ? reply : null;
    }

    private static Reply audit(Query query, List<?> records, long recordedLimit) {
        long before = query.number("before", Long.MAX_VALUE);
        long limit = query.number("limit", Long.MAX_VALUE);
        List<?> found =
                records.stream()
                        .filter(record -> JsonNumbers.unsigned(record, "number") < before)
                        .limit(limit)
                        .toList();
        return found.size() == limit || records.size() < recordedLimit ? Reply.json(found) : null;
    }

    private static Reply stores(Query query, Object list) {
        List<String> states = query.all("state");
        Predicate<StoreStatus> wanted;
        try {
            wanted =
                    switch (query.route()) {
                        case "stores/check" ->
                                s -> states.stream().anyMatch(s.state()::equalsIgnoreCase);
                        case "labels/stores" ->
                                labelled(pattern(query, "name"), pattern(query, "value"));
                        default ->
                                s ->
                                        (states.isEmpty() ? List.of("0", "1") : states)
                                                .contains(
                                                        s.stays()
                                                                ? "0"
                                                                : s.isOffline() ? "1" : "2");
                    };
        } catch (PatternSyntaxException e) {
            return Reply.of(400, Json.compact("invalid regular expression " + e.getPattern()));
        }
        List<StoreApi.Store> found =
                Json.convert(StoreApi.Stores.class, list).stores().stream()
                        .map(StoreStatus::new)
                        .filter(wanted)
                        .map(StoreStatus::item)
                        .toList();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("count", found.size());
        json.put("stores", found);
        return Reply.json(json);
    }

    private static Pattern pattern(Query query, String name) {
        return Pattern.compile(Query.text(query.first(name)), Pattern.CASE_INSENSITIVE);
    }

    private static Predicate<StoreStatus> labelled(Pattern key, Pattern value) {
        return store ->
                store.labels().entrySet().stream()
                        .anyMatch(label ->
                                key.matcher(label.getKey()).find()
                                        && value.matcher(label.getValue()).find());
    }
}
