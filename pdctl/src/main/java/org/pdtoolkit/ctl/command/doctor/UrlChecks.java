package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Checks that each client URL in the member list reaches that member. Clients connect to these
 * URLs, so a wrong one makes the cluster unreachable for some clients only.
 */
final class UrlChecks {
    private static final String CHECK = "urls";

    private final Connection connection;
    private final Members members;
    private final DoctorReport checkup;
    private final List<String> wrong = new ArrayList<>();

    UrlChecks(Connection connection, Members members, DoctorReport checkup) {
        this.connection = connection;
        this.members = members;
        this.checkup = checkup;
    }

    void run() {
        List<String> local = new ArrayList<>();
        int asked = 0;
        for (Members.Member member : members.members()) {
            if (!member.clientUrls().isEmpty()) {
                asked += checkMember(member) ? 1 : 0;
                if (member.clientUrls().stream().allMatch(UrlChecks::isLocal)) {
                    local.add(member.name());
                }
            }
        }
        // Loopback URLs are fine if all members use them, as in a test cluster.
        if (!local.isEmpty() && local.size() < members.names().size()) {
            wrong.add(
                    String.join(", ", local)
                            + " advertises only loopback or wildcard URLs, which other machines"
                            + " cannot use");
        }
        if (!wrong.isEmpty()) {
            checkup.warning(
                    CHECK,
                    String.join("; ", wrong),
                    "correct advertise-client-urls on the affected member and restart it");
        } else if (asked > 0) {
            checkup.ok(CHECK, "the members' client URLs match the member list");
        }
    }

    /**
     * Compares a member list entry with the configuration of the server at its URL. Returns false
     * if the server does not respond.
     */
    private boolean checkMember(Members.Member member) {
        Object config;
        try {
            List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
            PdClient there = new PdClient(connection.withEndpoints(urls));
            config =
                    Json.parse(there.getLocal("get the configuration", "/pd/api/v1/config").body());
        } catch (CtlException e) {
            // Do not report the unreachable member here; the port check in MemberChecks already
            // does.
            return false;
        }
        String name = Json.text(config, "name");
        String advertised = Json.text(config, "advertise-client-urls");
        String listed = String.join(",", member.clientUrls());
        if (!name.isEmpty() && !name.equals(member.name())) {
            wrong.add(name + " responds at " + listed + ", the address of " + member.name());
        } else if (!advertised.isEmpty() && !same(advertised, listed)) {
            wrong.add(name + " advertises " + advertised + ", but the member list says " + listed);
        }
        return true;
    }

    private static boolean same(String urls, String others) {
        return new TreeSet<>(List.of(urls.split(",")))
                .equals(new TreeSet<>(List.of(others.split(","))));
    }

    private static boolean isLocal(String url) {
        return url.matches(
                "https?://(127\\.[0-9.]+|localhost|\\[::1]|0\\.0\\.0\\.0|\\[::])(:\\d+)?/?");
    }
}
