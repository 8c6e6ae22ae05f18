package org.pdtoolkit.pdapi.access;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.net.rest.Router;

/**
 * The HTTP routes and RPCs of the client port, as declared in {@code endpoints.txt}. Immutable and
 * thread-safe.
 */
public final class EndpointTable {
    /** Whether an endpoint changes state. */
    public enum Effect {
        READ,
        WRITE,
        /** The request decides, as in a transaction. */
        VARIES
    }

    /** What a leader does with a request while it loads its regions (ADR 0006). */
    public enum Loading {
        /** Responds with "not leader". */
        REFUSES,
        SERVES,
        /** Holds the request for some time, and then refuses it. */
        WAITS,
        /** Responds with an error in the header, upon which TiKV does not reconnect. */
        DECLINES
    }

    /**
     * The rule of one endpoint.
     *
     * @param isPublic whether the endpoint is served without identifying the caller
     * @param roles the roles of which the caller needs one; empty if the endpoint has no row, which
     *     denies it even to admin
     * @param audited whether a request is recorded in the audit log
     * @param namesKeys whether an RPC reads or writes keys that the caller chooses
     * @param ownMember whether the member role may change only its own entry in the member list
     * @param local whether a member that is not the PD leader serves the request itself
     * @param own whether a local endpoint is about that member, so that no other can serve it
     *     instead
     */
    public record Rule(
            boolean isPublic,
            Set<Role> roles,
            Effect effect,
            boolean audited,
            boolean namesKeys,
            boolean ownMember,
            boolean local,
            boolean own,
            Loading loading) {
        /**
         * Returns the kind of call, by which {@link MemberState#actionFor} decides.
         *
         * @param forLeader the kind of an endpoint that is not local
         */
        public MemberState.Call kind(MemberState.Call forLeader) {
            if (own) {
                return MemberState.Call.OWN;
            }
            return local ? MemberState.Call.STORE : forLeader;
        }
    }

    private static final Rule NO_ROW =
            new Rule(
                    false,
                    Set.of(),
                    Effect.WRITE,
                    false,
                    false,
                    false,
                    false,
                    false,
                    Loading.REFUSES);
    private static final Set<String> FLAGS =
            Set.of(
                    "audit",
                    "keys",
                    "self",
                    "local",
                    "own",
                    "load-serves",
                    "load-waits",
                    "load-declines");
    private static final Pattern SEPARATOR = Pattern.compile(" \\| ");
    private static final EndpointTable TABLE = new EndpointTable(ApiRoute.lines("endpoints.txt"));

    private final Map<String, Rule> rules = new HashMap<>();
    private final Map<String, ApiRoute> routes = new LinkedHashMap<>();

    /** The rules by their roles and flags, which most rows share. */
    private final Map<List<String>, Rule> parsed = new HashMap<>();

    /**
     * Parses a table.
     *
     * @throws IllegalStateException if a row is malformed or repeats an endpoint
     */
    EndpointTable(List<String> lines) {
        Map<String, String> details = Map.of();
        String group = "";
        for (String line : lines) {
            try {
                if (line.startsWith("[")) {
                    group = line.substring(1, line.length() - 1);
                } else if (line.startsWith(" ")) {
                    String[] words = line.strip().split(" ", 2);
                    details.put(words[0], words[1]);
                } else {
                    details = new HashMap<>();
                    addRow(group, SEPARATOR.split(line, 4), Collections.unmodifiableMap(details));
                }
            } catch (RuntimeException e) {
                throw new IllegalStateException(
                        "invalid line in endpoints.txt: '" + line + "': " + e.getMessage(), e);
            }
        }
    }

    /** Returns the rule of an RPC, given as {@code service/method}. An unknown RPC is a write. */
    public static Rule ofRpc(String method) {
        return TABLE.rules.getOrDefault(method, NO_ROW);
    }

    /** Returns the rule of a route. The names of placeholders in {@code path} are ignored. */
    public static Rule ofRoute(String method, String path) {
        return route(method, path).map(ApiRoute::rule).orElse(NO_ROW);
    }

    /** Returns every endpoint that has a row, with empty placeholders in paths. */
    public static Set<String> endpoints() {
        return Set.copyOf(TABLE.rules.keySet());
    }

    static List<ApiRoute> routes() {
        return List.copyOf(TABLE.routes.values());
    }

    static Optional<ApiRoute> route(String method, String path) {
        return Optional.ofNullable(TABLE.routes.get(ApiRoute.key(method, path)))
                .or(() -> Optional.ofNullable(TABLE.routes.get(ApiRoute.key(Router.ANY, path))));
    }

    private void addRow(String group, String[] cells, Map<String, String> details) {
        String[] names = cells[0].split(" ", 2);
        boolean rpc = names.length == 1;
        if (cells.length != (rpc ? 3 : 4)) {
            throw new IllegalArgumentException(
                    "expected ENDPOINT | ROLES | FLAGS, and for a route also | summary");
        }
        Rule rule =
                parsed.computeIfAbsent(
                        List.of(cells[1], cells[2]),
                        text -> rule(cells[1], List.of(cells[2].split(" "))));
        if (rpc) {
            addRule(cells[0], rule);
            return;
        }
        for (String shortPath : names[1].split(",")) {
            String path = ApiRoute.fullPath(shortPath);
            for (String method : names[0].split(",")) {
                String key = ApiRoute.key(method, path);
                addRule(key, rule);
                routes.put(key, new ApiRoute(group, method, path, rule, cells[3], details));
            }
        }
    }

    private void addRule(String endpoint, Rule rule) {
        if (rules.put(endpoint, rule) != null) {
            throw new IllegalArgumentException(endpoint + " already has a row");
        }
    }

    private static Rule rule(String roles, List<String> flags) {
        if (!FLAGS.containsAll(flags.subList(1, flags.size()))) {
            throw new IllegalArgumentException("expected only the flags " + new TreeSet<>(FLAGS));
        }
        boolean isPublic = roles.equals("public");
        return new Rule(
                isPublic,
                isPublic
                        ? Set.of()
                        : Arrays.stream(roles.split(","))
                                .map(Role::named)
                                .collect(Collectors.toUnmodifiableSet()),
                Effect.valueOf(flags.get(0).toUpperCase(Locale.ROOT)),
                flags.contains("audit"),
                flags.contains("keys"),
                flags.contains("self"),
                flags.contains("local"),
                flags.contains("own"),
                Arrays.stream(Loading.values())
                        .filter(kind ->
                                flags.contains("load-" + kind.name().toLowerCase(Locale.ROOT)))
                        .findFirst()
                        .orElse(Loading.REFUSES));
    }
}
