package org.pdtoolkit.pdapi.access;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.access.Role;
import org.pdtoolkit.net.rest.Router;

/** The roles that each HTTP route and RPC needs, as declared in {@code roles.txt}. */
public final class RoleTable {
    /**
     * The rule of one endpoint.
     *
     * @param isPublic whether the endpoint is served without identifying the caller
     * @param roles the roles of which the caller needs one; empty if the endpoint has no row, which
     *     denies it even to admin
     * @param audited whether an RPC is recorded in the audit log
     * @param writesKeys whether an RPC writes keys that the caller chooses
     */
    public record Rule(boolean isPublic, Set<Role> roles, boolean audited, boolean writesKeys) {}

    private static final Rule NO_ROW = new Rule(false, Set.of(), false, false);
    private static final Map<String, Rule> ROWS = read();

    private RoleTable() {}

    /** Returns the rule of an RPC, given as {@code service/method}. */
    public static Rule ofRpc(String method) {
        return ROWS.getOrDefault(method, NO_ROW);
    }

    /** Returns the rule of a route. The names of placeholders in {@code path} are ignored. */
    public static Rule ofRoute(String method, String path) {
        Rule rule = ROWS.get(ApiRoute.key(method, path));
        return rule != null ? rule : ROWS.getOrDefault(ApiRoute.key(Router.ANY, path), NO_ROW);
    }

    /** Returns every endpoint that has a row, with empty placeholders in paths. */
    public static Set<String> endpoints() {
        return Set.copyOf(ROWS.keySet());
    }

    private static Map<String, Rule> read() {
        Map<String, Rule> rows = new HashMap<>();
        String section = "";
        for (String line : ApiRoute.lines("roles.txt")) {
            if (line.startsWith("[")) {
                section = line.substring(1, line.length() - 1);
                continue;
            }
            List<String> words = List.of(line.split(" +"));
            String endpoint =
                    words.get(0).contains("/")
                            ? words.get(0)
                            : ApiRoute.key(words.get(0), ApiRoute.fullPath(words.get(1)));
            boolean isPublic = section.equals("public");
            Rule rule =
                    new Rule(
                            isPublic,
                            isPublic ? Set.of() : roles(section),
                            words.contains("audit"),
                            words.contains("keys"));
            if (rows.put(endpoint, rule) != null) {
                throw new IllegalStateException("roles.txt has two rows for " + endpoint);
            }
        }
        return rows;
    }

    private static Set<Role> roles(String names) {
        return Arrays.stream(names.split(" "))
                .map(Role::named)
                .collect(Collectors.toUnmodifiableSet());
    }
}
