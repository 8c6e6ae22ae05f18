package org.pdtoolkit.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Reads single fields of a region in compact JSON, as a debug bundle stores it. A text search is
 * ten times faster than parsing. The methods throw {@link InvalidJsonException}.
 */
public final class RegionLine {
    /** The placeholder that PD returns for a missing sibling. */
    public static final String NONE =
            "{\"id\":0,\"start_key\":\"\",\"end_key\":\"\",\"leader\":{\"role_name\":\"\"},"
                    + "\"cpu_usage\":0,\"written_bytes\":0,\"read_bytes\":0,\"written_keys\":0,"
                    + "\"read_keys\":0,\"approximate_size\":0,\"approximate_keys\":0,"
                    + "\"approximate_kv_size\":0,\"approximate_columnar_kv_size\":0}";

    private static final String HEAD = "{\"id\":";

    /**
     * The field by which each list of {@link RegionApi#TOP} is ordered. A region has no query
     * counts.
     */
    private static final Map<String, String> MEASURES =
            Map.of(
                    "writeflow",
                    "written_bytes",
                    "readflow",
                    "read_bytes",
                    "confver",
                    "conf_ver",
                    "version",
                    "version",
                    "size",
                    "approximate_size",
                    "keys",
                    "approximate_keys",
                    "cpu",
                    "cpu_usage");

    private record Peer(@Omitted long storeId, @Omitted boolean isLearner) {}

    private RegionLine() {}

    public static boolean isRegion(String line) {
        return line.startsWith(HEAD) && line.endsWith("}");
    }

    /** Returns whether the region has an id, which is a decimal. */
    public static boolean hasId(String region, String id) {
        return region.startsWith(id + ",", HEAD.length());
    }

    public static long id(String region) {
        return number(region, "id");
    }

    public static String startKey(String region) {
        return key(region, "start_key");
    }

    public static String endKey(String region) {
        return key(region, "end_key");
    }

    public static long size(String region) {
        return number(region, "approximate_size");
    }

    public static long keys(String region) {
        return number(region, "approximate_keys");
    }

    /** Returns the measure with this name in {@link RegionApi#TOP}, if a region shows it. */
    public static Optional<ToLongFunction<String>> measure(String name) {
        return Optional.ofNullable(MEASURES.get(name))
                .map(field -> region -> number(region, field));
    }

    public static boolean hasPeerOn(String region, String store) {
        String field = "\"store_id\":" + store;
        return region.contains(field + "}") || region.contains(field + ",");
    }

    public static boolean hasLeaderOn(String region, String store) {
        return peerOn(region, "leader", store).isPresent();
    }

    public static boolean hasLearnerOn(String region, String store) {
        return region.contains("\"is_learner\"")
                && peerOn(region, "peers", store).filter(Peer::isLearner).isPresent();
    }

    public static boolean hasPendingPeerOn(String region, String store) {
        return peerOn(region, "pending_peers", store).isPresent();
    }

    /** Returns the peer on a store from a field that holds one peer or a list. */
    private static Optional<Peer> peerOn(String region, String field, String store) {
        int at = region.indexOf("\"" + field + "\":");
        int start = at + field.length() + 3;
        if (at < 0 || region.startsWith("null", start) || !hasPeerOn(region, store)) {
            return Optional.empty();
        }
        boolean list = region.startsWith("[", start);
        String json =
                region.substring(
                        start, Math.max(start, region.indexOf(list ? ']' : '}', start) + 1));
        List<Peer> peers = ApiJson.readList(Peer.class, list ? json : "[" + json + "]");
        return peers.stream()
                .filter(peer -> Long.toUnsignedString(peer.storeId).equals(store))
                .findFirst();
    }

    private static String key(String region, String field) {
        int at = region.indexOf("\"" + field + "\":\"");
        int start = at + field.length() + 4;
        int end = at < 0 ? -1 : region.indexOf('"', start);
        if (end < 0) {
            throw invalid(field, null);
        }
        return region.substring(start, end);
    }

    /** Returns the first unsigned number with the given name, or 0 if there is none. */
    private static long number(String region, String field) {
        int at = region.indexOf("\"" + field + "\":");
        int start = at + field.length() + 3;
        int end = start;
        while (at >= 0 && end < region.length() && Character.isDigit(region.charAt(end))) {
            end++;
        }
        try {
            return end == start ? 0 : Long.parseUnsignedLong(region, start, end, 10);
        } catch (NumberFormatException e) {
            throw invalid(field, e);
        }
    }

    private static InvalidJsonException invalid(String field, Throwable cause) {
        return new InvalidJsonException("a region has no valid " + field, cause);
    }
}
