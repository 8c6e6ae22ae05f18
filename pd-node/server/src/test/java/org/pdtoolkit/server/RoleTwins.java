package org.pdtoolkit.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.server.GuardRows.Row;

/** Sends the requests of {@code role-twins.txt} and compares the roles that each allows. */
final class RoleTwins {
    private static final Pattern LINE =
            Pattern.compile("([*=<]) (?:([\\w ]*): )?(.*?)(?: <- (.*))?");
    private static final List<String> CERTIFICATES = List.of("reader", "store", "operator", "pd3");

    private final TestRoles roles;
    private final String leader;

    RoleTwins(TestRoles roles) {
        this.roles = roles;
        this.leader = roles.cluster().awaitLeader();
    }

    /** Returns a description of each request that allows other roles than the table says. */
    List<String> mismatches() throws IOException {
        List<String> wrong = new ArrayList<>();
        Set<String> expected = Set.of();
        for (String line : lines()) {
            Matcher parts = LINE.matcher(line);
            if (!parts.matches()) {
                throw new IllegalArgumentException(line);
            }
            if (parts.group(1).equals("*")) {
                expected = parts.group(2).isEmpty() ? Set.of() : Set.of(parts.group(2).split(" "));
            }
            Row listed =
                    new Row("", "", parts.group(3), parts.group(4) == null ? "" : parts.group(4));
            for (Row row : GuardRows.withGateway(listed, roles.withCertificate(leader, "admin"))) {
                for (String node : List.of(leader, TestRoles.other(leader), "proxy")) {
                    Map<String, String> responses = allowed(node, row);
                    Set<String> allowed = responses.keySet();
                    boolean same = allowed.equals(expected);
                    if (!same && !(parts.group(1).equals("<") && expected.containsAll(allowed))) {
                        wrong.add(row + " on " + node + " allows " + responses);
                    }
                }
            }
        }
        return wrong;
    }

    /** Returns the response to each certificate that is not denied. */
    private Map<String, String> allowed(String node, Row row) {
        Map<String, String> allowed = new TreeMap<>();
        Map<String, String> forwarded =
                Map.of("pd-forwarded-host", roles.cluster().clientUrl(leader));
        for (String name : CERTIFICATES) {
            ApiClient client = roles.withCertificate(node, name);
            String text = client.call(row.target(), row.request(), forwarded).text();
            if (!text.matches(
                    "(?s)(403|PERMISSION_DENIED) .*permission denied: cert:" + name + ".*")) {
                allowed.put(name, text);
            }
        }
        return allowed;
    }

    private List<String> lines() throws IOException {
        ApiClient admin = roles.withCertificate(leader, "admin");
        String root = "/pd/" + admin.require("pdpb.PD/GetMembers", "").field("cluster_id");
        String lease =
                admin.require("etcdserverpb.KV/Range", "key: '" + root + "/leader'").field("lease");
        String member =
                roles.withCertificate("pd1", "admin")
                        .require("etcdserverpb.Maintenance/Status", "")
                        .field("member_id");
        try (InputStream table = RoleTwins.class.getResourceAsStream("role-twins.txt")) {
            return new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("ROOT", root)
                    .replace("MEMBER", member)
                    .replace("LEASE", lease)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }
}
