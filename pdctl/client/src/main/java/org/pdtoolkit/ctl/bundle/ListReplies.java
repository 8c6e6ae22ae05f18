package org.pdtoolkit.ctl.bundle;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.RuleApi.PlacementRule;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.api.StoreApi.Store;
import org.pdtoolkit.api.StoreApi.StoreMeta;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.StoreStatus;

/**
 * Computes the responses that are a part of a recorded list, such as one store. An item is selected
 * by its record, and returned with all the fields that were recorded.
 */
record ListReplies(Recordings recordings) {

    /** Returns the recorded list that determines the response, or {@code null}. */
    Recording source(Query query) {
        if (query.is(StoreApi.STORES, StoreApi.IN_STATE, StoreApi.WITH_LABEL, StoreApi.STORE)) {
            return recordings.find(StoreStatus.ALL);
        } else if (query.is(AuditApi.RECORDS)) {
            // A member without a quorum may lag behind the others.
            return recordings.ofRoute(AuditApi.RECORDS).stream()
                    .max(
                            Comparator.comparing(Recording::ok)
                                    .thenComparing(this::newestRecord)
                                    .thenComparing(ListReplies::limit))
                    .orElse(null);
        } else if (query.is(RaftApi.ELECTIONS)) {
            return recordings.ofRoute(RaftApi.ELECTIONS).stream()
                    .max(Comparator.comparing(Recording::ok))
                    .orElse(null);
        } else if (query.is(RuleApi.BUNDLE)) {
            return recordings.find(RuleApi.BUNDLES);
        } else if (query.is(RuleApi.RULES_OF_GROUP, RuleApi.RULE)) {
            return recordings.find(RuleApi.RULES);
        } else if (query.is(RuleApi.GROUP)) {
            return recordings.find(RuleApi.GROUPS);
        }
        return query.is(KeyspaceApi.BY_ID, KeyspaceApi.BY_NAME)
                ? recordings.find(KeyspaceApi.KEYSPACES)
                : null;
    }

    private long newestRecord(Recording audit) {
        List<?> records = audit.ok() ? items(audit) : List.of();
        return records.isEmpty() ? 0 : AuditApi.Entry.of(records.getFirst()).number();
    }

    private static long limit(Recording audit) {
        return Query.of(audit.path()).number("limit", 0);
    }

    /** Returns the response if it is a list, and otherwise the first list among its fields. */
    private List<?> items(Recording source) {
        Object tree = Json.parse(recordings.text(source));
        for (Object value :
                tree instanceof Map<?, ?> fields ? fields.values() : Arrays.asList(tree)) {
            if (value instanceof List<?> list) {
                return list;
            }
        }
        return List.of();
    }

    private <T> List<?> select(Recording source, Class<T> type, Predicate<T> wanted) {
        return items(source).stream()
                .filter(item -> wanted.test(ApiJson.convert(type, item)))
                .toList();
    }

    private <T> Reply one(Recording source, String what, Class<T> type, Predicate<T> wanted) {
        List<?> found = select(source, type, wanted);
        return found.isEmpty() ? Reply.notFound(what) : Reply.json(found.getFirst());
    }

    /**
     * Returns the response, or {@code null} if the list is too short to determine it.
     *
     * @param source a successful result of {@link #source}
     */
    Reply reply(Query query, Recording source) {
        String last = Query.text(query.lastSegment());
        if (query.is(RaftApi.ELECTIONS)) {
            return Reply.json(items(source));
        } else if (query.is(StoreApi.STORE)) {
            return one(
                    source,
                    "store " + last,
                    Store.class,
                    one -> last.equals(Long.toUnsignedString(one.store().id())));
        } else if (query.is(RuleApi.BUNDLE)) {
            return one(
                    source,
                    "rule group " + last,
                    RuleApi.Bundle.class,
                    one -> last.equals(one.groupId()));
        } else if (query.is(RuleApi.GROUP)) {
            return one(
                    source,
                    "rule group " + last,
                    RuleApi.Group.class,
                    one -> last.equals(one.id()));
        } else if (query.is(RuleApi.RULES_OF_GROUP)) {
            return Reply.json(
                    select(source, PlacementRule.class, one -> last.equals(one.groupId())));
        } else if (query.is(RuleApi.RULE)) {
            String group = Query.text(RuleApi.RULE.values(query.path()).getFirst());
            return one(
                    source,
                    "rule " + last,
                    PlacementRule.class,
                    one -> group.equals(one.groupId()) && last.equals(one.id()));
        } else if (query.is(KeyspaceApi.BY_ID, KeyspaceApi.BY_NAME)) {
            boolean byId = query.is(KeyspaceApi.BY_ID);
            Reply reply =
                    one(
                            source,
                            "keyspace " + last,
                            KeyspaceApi.Keyspace.class,
                            one -> last.equals(byId ? Long.toString(one.id()) : one.name()));
            String next = KeyspaceApi.KEYSPACES.read(recordings.text(source)).nextPageToken();
            return reply.status() == 200 || next.isEmpty() ? reply : null;
        }
        return query.is(AuditApi.RECORDS) ? audit(query, source) : stores(query, source);
    }

    private Reply audit(Query query, Recording source) {
        long before = query.number("before", Long.MAX_VALUE);
        long limit = query.number("limit", Long.MAX_VALUE);
        List<?> records = items(source);
        List<?> found =
                records.stream()
                        .filter(record -> AuditApi.Entry.of(record).number() < before)
                        .limit(limit)
                        .toList();
        return found.size() == limit || records.size() < limit(source) ? Reply.json(found) : null;
    }

    private Reply stores(Query query, Recording source) {
        record Selected(int count, List<?> stores) {}
        try {
            Predicate<StoreMeta> wanted = storeFilter(query);
            List<?> found = select(source, Store.class, one -> wanted.test(one.store()));
            return Reply.json(new Selected(found.size(), found));
        } catch (PatternSyntaxException e) {
            return Reply.of(400, Json.compact("invalid regular expression " + e.getPattern()));
        }
    }

    private static Predicate<StoreMeta> storeFilter(Query query) {
        List<String> states = query.all("state");
        if (query.is(StoreApi.IN_STATE)) {
            return store -> states.stream().anyMatch(store.stateName()::equalsIgnoreCase);
        } else if (query.is(StoreApi.WITH_LABEL)) {
            Predicate<String> key = pattern(query, "name");
            Predicate<String> value = pattern(query, "value");
            return store ->
                    store.labels().stream()
                            .anyMatch(one -> key.test(one.key()) && value.test(one.value()));
        }
        // The parameter has the numbers of metapb.StoreState, in which 0 is Up.
        List<String> numbers = states.isEmpty() ? List.of("0", "1") : states;
        return store ->
                numbers.contains(
                        "" + (List.of("Offline", "Tombstone").indexOf(store.stateName()) + 1));
    }

    private static Predicate<String> pattern(Query query, String name) {
        return Pattern.compile(Query.text(query.first(name)), Pattern.CASE_INSENSITIVE)
                .asPredicate();
    }
}
