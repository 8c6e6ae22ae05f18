package org.pdtoolkit.ctl.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The regions that lack a quorum of voters on live stores.
 *
 * <p>Such a region has no leader and sends no heartbeats, so its {@code down_peers} are stale. The
 * verdict therefore rests on store heartbeats and on the peers that PD last heard of. A store in
 * state {@link StoreLiveness.State#UNKNOWN} counts as alive; see {@link #settled}.
 *
 * <p>Only the regions of dead stores are read, so a healthy cluster costs no further request. With
 * the parameter {@code distinct}, pd-node returns one region for each placement of peers. An
 * original PD ignores the parameter and returns all regions of the store, which are streamed.
 *
 * @param lost the number of regions without a quorum
 * @param degraded the number of regions that have a quorum and a peer on a dead store
 * @param examples the ids of up to five regions without a quorum
 * @param failedStores the dead stores that hold voters of regions without a quorum, ascending
 */
public record RegionQuorum(
        StoreLiveness stores,
        long lost,
        long degraded,
        List<Long> examples,
        List<Long> failedStores) {
    private static final int EXAMPLES_MAX = 5;

    // The values of metapb.PeerRole; a voter is 0.
    private static final long LEARNER = 1;
    private static final long INCOMING_VOTER = 2;
    private static final long DEMOTING_VOTER = 3;

    /** Reads the stores, and the regions of those that are dead. */
    public static RegionQuorum read(PdClient client) {
        return read(client, StoreLiveness.read(client));
    }

    /** Reads the regions of the dead stores. */
    public static RegionQuorum read(PdClient client, StoreLiveness stores) {
        List<Long> scanned = new ArrayList<>();
        Tally all = new Tally();
        for (long store : stores.states().keySet()) {
            Object status = Json.field(stores.stores().get(store), "status");
            if (stores.dead(store) && JsonNumbers.unsigned(status, "region_count") > 0) {
                Tally[] one = new Tally[1];
                client.read(
                        "get the regions of store " + Long.toUnsignedString(store),
                        "/pd/api/v1/regions/store/" + Long.toUnsignedString(store) + "?distinct",
                        body -> one[0] = scan(body, stores, scanned));
                all.add(one[0]);
                scanned.add(store);
            }
        }
        return new RegionQuorum(
                stores, all.lost, all.degraded, List.copyOf(all.examples), List.copyOf(all.failed));
    }

    /**
     * Returns whether a majority of a region's voters is on stores that are not dead. In joint
     * consensus, both the old and the new voters need a majority.
     *
     * @param region a region in PD's JSON format
     */
    public static boolean hasQuorum(Object region, StoreLiveness stores) {
        List<?> peers = Json.list(region, "peers");
        return hasMajority(peers, INCOMING_VOTER, stores)
                && hasMajority(peers, DEMOTING_VOTER, stores);
    }

    /** Returns false while a new PD leader still waits for the first heartbeat of a store. */
    public boolean settled() {
        return stores.in(StoreLiveness.State.UNKNOWN).isEmpty();
    }

    private static boolean hasMajority(List<?> peers, long exceptRole, StoreLiveness stores) {
        int voters = 0;
        int live = 0;
        for (Object peer : peers) {
            if (!isLearner(peer) && JsonNumbers.unsigned(peer, "role") != exceptRole) {
                voters++;
                live += stores.dead(JsonNumbers.unsigned(peer, "store_id")) ? 0 : 1;
            }
        }
        return voters == 0 || 2 * live > voters;
    }

    private static boolean isLearner(Object peer) {
        return JsonNumbers.unsigned(peer, "role") == LEARNER
                || Json.text(peer, "is_learner").equals("true");
    }

    /** Counts the regions in a list, except those with a peer on a store scanned before. */
    private static Tally scan(InputStream body, StoreLiveness stores, List<Long> scanned)
            throws IOException {
        Tally tally = new Tally();
        try (JsonParser parser = new JsonFactory().createParser(body)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken() == JsonToken.FIELD_NAME
                        && parser.currentName().equals("regions")
                        && parser.nextToken() == JsonToken.START_ARRAY) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        Object region = fields(parser);
                        if (Json.list(region, "peers").stream()
                                .noneMatch(
                                        p ->
                                                scanned.contains(
                                                        JsonNumbers.unsigned(p, "store_id")))) {
                            tally.add(region, stores);
                        }
                    }
                }
            }
        }
        return tally;
    }

    /** Reads the scalar fields and the peers of a region or a peer, and skips the rest. */
    private static Map<String, Object> fields(JsonParser parser) throws IOException {
        Map<String, Object> fields = new HashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("peers")) {
                List<Object> peers = new ArrayList<>();
                while (parser.nextToken() == JsonToken.START_OBJECT) {
                    peers.add(fields(parser));
                }
                fields.put(name, peers);
            } else if (parser.currentToken().isScalarValue()) {
                fields.put(name, parser.getText());
            } else {
                parser.skipChildren();
            }
        }
        return fields;
    }

    private static final class Tally {
        private long lost;
        private long degraded;
        private final List<Long> examples = new ArrayList<>();
        private final SortedSet<Long> failed = new TreeSet<>(Long::compareUnsigned);

        void add(Object region, StoreLiveness stores) {
            long count = Math.max(1, JsonNumbers.unsigned(region, "same_placement"));
            if (hasQuorum(region, stores)) {
                degraded += count;
                return;
            }
            lost += count;
            addExample(JsonNumbers.unsigned(region, "id"));
            for (Object peer : Json.list(region, "peers")) {
                long store = JsonNumbers.unsigned(peer, "store_id");
                if (!isLearner(peer) && stores.dead(store)) {
                    failed.add(store);
                }
            }
        }

        void add(Tally other) {
            lost += other.lost;
            degraded += other.degraded;
            other.examples.forEach(this::addExample);
            failed.addAll(other.failed);
        }

        private void addExample(long region) {
            if (examples.size() < EXAMPLES_MAX) {
                examples.add(region);
            }
        }
    }
}
